import { isSafeUrl, IssuerMismatch } from '@ordermill/service-kit/internal';
import * as client from 'openid-client';
import { type Failure, isRefusal, readFailure, refusesClient, toError, toGrantUsedUp } from './failures.js';

export interface ProviderOptions {
  readonly issuer: string;
  readonly clientId: string;
  readonly clientSecret: string | undefined;
  readonly scope: string;
  /** More parameters for the authorization request, as a query string. */
  readonly parameters: string;
  /** The provider sends the browser back to this URL. */
  readonly callbackUrl: string;
}

/** Random values that tie the provider's response to one attempt to sign in. */
export interface Checks {
  readonly state: string;
  readonly nonce: string;
  readonly codeVerifier: string;
}

export type TokenResponse = client.TokenEndpointResponse & client.TokenEndpointResponseHelpers;

/** One configuration for each method of sending the client's secret. */
interface Configurations {
  readonly preferred: client.Configuration;
  readonly other?: client.Configuration;
}

const timeoutSeconds = 5;

/** An OpenID provider. Its methods reject with ProviderRefusal, or with `identity_provider_unavailable`. */
export class Provider {
  private discovered: Promise<Configurations> | undefined;

  constructor(private readonly options: ProviderOptions) {}

  /** Returns the URL where the browser signs in. */
  async authorizationUrl({ state, nonce, codeVerifier }: Checks): Promise<URL> {
    const { scope, parameters, callbackUrl } = this.options;
    const challenge = await client.calculatePKCECodeChallenge(codeVerifier);
    const { preferred } = await this.configurations();
    return client.buildAuthorizationUrl(preferred, {
      ...Object.fromEntries(new URLSearchParams(parameters)),
      redirect_uri: callbackUrl,
      scope,
      state,
      nonce,
      code_challenge: challenge,
      code_challenge_method: 'S256',
    });
  }

  /** Exchanges the authorization code in the query string of the callback for tokens. */
  exchangeCode(query: string, { state, nonce, codeVerifier }: Checks): Promise<TokenResponse> {
    const url = new URL(this.options.callbackUrl);
    url.search = query;
    return this.request([...url.searchParams.getAll('code'), codeVerifier], (configuration) =>
      client.authorizationCodeGrant(configuration, url, {
        expectedState: state,
        expectedNonce: nonce,
        pkceCodeVerifier: codeVerifier,
        idTokenExpected: true,
      }),
    );
  }

  /**
   * Sends the scope only after `invalid_request`, because a provider may refuse a scope that it did not grant (RFC 6749, section 6).
   * Entra ID needs the scope if one application is both client and API (AADSTS90009).
   */
  refresh(refreshToken: string): Promise<TokenResponse> {
    return this.request([refreshToken], async (configuration) => {
      try {
        return await client.refreshTokenGrant(configuration, refreshToken);
      } catch (error) {
        if (!(error instanceof client.ResponseBodyError) || error.error !== 'invalid_request') throw error;
        return client.refreshTokenGrant(configuration, refreshToken, { scope: this.options.scope });
      }
    });
  }

  /** Revokes a refresh token, if the provider supports it (RFC 7009). */
  async revoke(refreshToken: string): Promise<void> {
    const send = async (configuration: client.Configuration): Promise<void> => {
      if (configuration.serverMetadata().revocation_endpoint === undefined) return;
      await client.tokenRevocation(configuration, refreshToken, { token_type_hint: 'refresh_token' });
    };
    // A method of sending the secret that works here may not work at the token endpoint.
    await this.request([refreshToken], send, { remembersMethod: false });
  }

  /** Returns the URL where the browser signs out of the provider, if there is one. */
  async endSessionUrl(idToken: string | undefined): Promise<string | undefined> {
    const { preferred: configuration } = await this.configurations();
    if (configuration.serverMetadata().end_session_endpoint === undefined) return undefined;
    const back = new URL('/', this.options.callbackUrl).href;
    const hint = idToken === undefined ? {} : { id_token_hint: idToken };
    // Amazon Cognito needs `logout_uri` instead of the standard's parameter. Providers ignore parameters that they do not know.
    return client.buildEndSessionUrl(configuration, { ...hint, post_logout_redirect_uri: back, logout_uri: back }).href;
  }

  /**
   * Sends a request with the client's secret. Discovery lists the methods that the provider supports, but not the one for which this client
   * is registered. So if the provider refuses the client, this tries the other method, and remembers it if it works. Errors never quote `secrets`.
   */
  private async request<T>(
    secrets: readonly string[],
    send: (configuration: client.Configuration) => Promise<T>,
    { remembersMethod = true } = {},
  ): Promise<T> {
    const { preferred, other } = await this.configurations();
    const attempt = (configuration: client.Configuration): Promise<{ result: T } | Failure> =>
      send(configuration).then((result) => ({ result }), readFailure);
    const hidden = [...secrets, this.options.clientSecret ?? ''];

    const first = await attempt(preferred);
    if ('result' in first) return first.result;
    if (!other || !refusesClient(first)) throw toError(first, hidden);

    const second = await attempt(other);
    const preferOther = (): void => {
      if (remembersMethod) this.discovered = Promise.resolve({ preferred: other, other: preferred });
    };
    if ('result' in second) {
      preferOther();
      return second.result;
    }
    // The first attempt may have used up the grant. Some providers check the grant before the secret, so the secret may still be wrong.
    const isGrantRefused = second.code === 'invalid_grant';
    if (isGrantRefused) preferOther();
    if (!isRefusal(second)) throw toError(second, hidden);
    throw isGrantRefused ? toGrantUsedUp(first, second, hidden) : toError(first, hidden);
  }

  private configurations(): Promise<Configurations> {
    return (this.discovered ??= this.discover());
  }

  private async discover(): Promise<Configurations> {
    const { issuer, clientId, clientSecret } = this.options;
    const isLoopback = new URL(issuer).protocol === 'http:' && isSafeUrl(issuer);
    const execute = [client.enableNonRepudiationChecks, ...(isLoopback ? [client.allowInsecureRequests] : [])];
    try {
      // With the URL of the document, the client leaves it to us to compare the issuer.
      const document = new URL(`${issuer.replace(/\/$/, '')}/.well-known/openid-configuration`);
      const withoutSecret = await client.discovery(document, clientId, undefined, client.None(), {
        timeout: timeoutSeconds,
        execute,
      });
      const server = withoutSecret.serverMetadata();
      if (server.issuer !== issuer) throw new IssuerMismatch(issuer, server.issuer);
      if (clientSecret === undefined) return { preferred: withoutSecret };

      const configure = (authentication: client.ClientAuth): client.Configuration => {
        const configuration = new client.Configuration(server, clientId, undefined, authentication);
        configuration.timeout = timeoutSeconds;
        for (const extend of execute) extend(configuration);
        return configuration;
      };
      const basic = configure(clientSecretBasic(clientId, clientSecret));
      if (!server.token_endpoint_auth_methods_supported?.includes('client_secret_post')) return { preferred: basic };
      return { preferred: configure(client.ClientSecretPost(clientSecret)), other: basic };
    } catch (error) {
      this.discovered = undefined;
      throw error instanceof IssuerMismatch ? error : toError(await readFailure(error), []);
    }
  }
}

/** openid-client also escapes `-`, `_` and `.`, which fails at providers that do not decode this header. Those that do accept both forms. */
const clientSecretBasic =
  (clientId: string, secret: string): client.ClientAuth =>
  (_server, _client, _body, headers) => {
    const credentials = [clientId, secret].map(encodeURIComponent).join(':');
    headers.set('authorization', `Basic ${btoa(credentials)}`);
  };
