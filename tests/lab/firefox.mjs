// Starts Firefox. Puppeteer drives it, since Playwright needs its own build.
import { folder, load } from "../page/support.mjs";

export const firefox = () => load("puppeteer-core").launch({
  browser: "firefox", executablePath: process.env.FIREFOX, timeout: 120_000,
  defaultViewport: { width: 1440, height: 900 }, env: { ...process.env, HOME: folder },
  // Firefox would otherwise contact its own services.
  extraPrefsFirefox: { "network.dns.disabled": true, "network.proxy.type": 0 },
});
