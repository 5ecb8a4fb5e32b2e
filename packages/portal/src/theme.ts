// In the order of Mantine's own styles.css, because later styles override earlier ones.
import '@mantine/core/styles/baseline.css';
import '@mantine/core/styles/global.css';
import '@mantine/core/styles/UnstyledButton.css';
import '@mantine/core/styles/VisuallyHidden.css';
import '@mantine/core/styles/Paper.css';
import '@mantine/core/styles/Overlay.css';
import '@mantine/core/styles/Popover.css';
import '@mantine/core/styles/Loader.css';
import '@mantine/core/styles/ActionIcon.css';
import '@mantine/core/styles/CloseButton.css';
import '@mantine/core/styles/Group.css';
import '@mantine/core/styles/ModalBase.css';
import '@mantine/core/styles/Input.css';
import '@mantine/core/styles/Alert.css';
import '@mantine/core/styles/Text.css';
import '@mantine/core/styles/Anchor.css';
import '@mantine/core/styles/Combobox.css';
import '@mantine/core/styles/InlineInput.css';
import '@mantine/core/styles/Avatar.css';
import '@mantine/core/styles/Badge.css';
import '@mantine/core/styles/Button.css';
import '@mantine/core/styles/EmptyState.css';
import '@mantine/core/styles/Menu.css';
import '@mantine/core/styles/Modal.css';
import '@mantine/core/styles/Notification.css';
import '@mantine/core/styles/Tooltip.css';
import '@mantine/core/styles/Skeleton.css';
import '@mantine/core/styles/Stack.css';
import '@mantine/core/styles/Table.css';
import '@mantine/core/styles/Title.css';
import './theme.css';
import {
  convertCssVariables,
  createTheme,
  darken,
  DEFAULT_THEME,
  defaultCssVariablesResolver,
  mergeMantineTheme,
} from '@mantine/core';

export const theme = createTheme({
  primaryColor: 'indigo',
  primaryShade: 8,
  black: '#1b2030',
  colors: {
    dark: ['#e4e7f0', '#c3c8d6', '#9ca3b5', '#7d8599', '#3b4152', '#2b303e', '#20242f', '#191c25', '#12141b', '#0c0e13'],
  },
  fontFamily: "Inter, 'Segoe UI', system-ui, -apple-system, Roboto, 'Helvetica Neue', Arial, sans-serif",
  defaultRadius: 'md',
  cursorType: 'pointer',
  respectReducedMotion: true,
  components: {
    // The header of a dialog has the z-index 1000.
    Autocomplete: { defaultProps: { comboboxProps: { shadow: 'md', withinPortal: false, zIndex: 1001 } } },
    Select: { defaultProps: { checkIconPosition: 'right', comboboxProps: { shadow: 'md', withinPortal: false, zIndex: 1001 } } },
  },
});

/** Mantine's CSS variables, with text colours that have enough contrast (WCAG AA). */
const cssVariables = (): string => {
  const full = mergeMantineTheme(DEFAULT_THEME, theme);
  const { variables, light, dark } = defaultCssVariablesResolver(full);
  for (const [color, shades] of Object.entries(full.colors))
    light[`--mantine-color-${color}-light-color`] = darken(shades[9], 0.3);
  Object.assign(light, {
    '--page-background': 'var(--mantine-color-gray-0)',
    '--mantine-color-dimmed': 'var(--mantine-color-gray-7)',
    '--mantine-color-placeholder': '#6c757d',
    '--mantine-color-error': 'var(--mantine-color-red-9)',
  });
  Object.assign(dark, {
    '--page-background': 'var(--mantine-color-dark-8)',
    '--mantine-color-anchor': 'var(--mantine-color-indigo-3)',
    '--mantine-color-error': 'var(--mantine-color-red-4)',
  });
  return convertCssVariables({ variables, light, dark }, ':root');
};

// Mantine would add a style element, which the content security policy forbids.
const styles = new CSSStyleSheet();
styles.replaceSync(cssVariables());
document.adoptedStyleSheets = [styles];
