using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Extensions;
using Swarm.Dashboard.Display;

namespace Swarm.Dashboard.Server;

/// <summary>
/// Admits only the user who started the dashboard. Other users of the host lack the token, and other web sites in the
/// user's browser fail the checks of Host and Origin. Browsers send a cookie to every port of its host, so the pages
/// are below a random path, which is the cookie's path and which another server does not know.
/// </summary>
/// <param name="publicUrl">Null without a proxy. No forwarded header is trusted in its place.</param>
internal sealed class AccessGuard(PublicUrl? publicUrl)
{
    private const string TokenParameter = "token";
    private const string Cookie = "swarm-dashboard";
    private const string TokenHeader = "Swarm-Token";
    private const string UseTheUrl =
        "Use the URL that 'swarm dashboard' printed when it started. Each start makes a new one.";
    private const string Policy = "default-src 'none'; style-src 'self'; script-src 'self'; img-src 'self'; "
        + "connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'";

    private readonly string _session = RandomNumberGenerator.GetHexString(64, lowercase: true);

    private readonly string _root = "/" + RandomNumberGenerator.GetHexString(32, lowercase: true);

    private string Token { get; } = RandomNumberGenerator.GetHexString(48, lowercase: true);

    /// <summary>
    /// The URL that admits a browser. Behind a proxy the token is in the fragment, which the script sends in a header:
    /// a portal logs each query and passes it to its login page, and Jupyter takes <c>?token=</c> for its own.
    /// </summary>
    internal Uri UrlAt(int port) => new(publicUrl?.At(port) is { } portal
        ? $"{portal.Origin}{portal.Prefix}{_root}/#{TokenParameter}={Token}"
        : $"http://127.0.0.1:{port}{_root}/?{TokenParameter}={Token}");

    internal Task InvokeAsync(HttpContext http, RequestDelegate next)
    {
        HttpRequest request = http.Request;
        IHeaderDictionary headers = http.Response.Headers;
        headers.ContentSecurityPolicy = Policy;
        headers.XContentTypeOptions = "nosniff";
        headers.CacheControl = "no-store";
        headers["Referrer-Policy"] = "same-origin";
        headers["Cross-Origin-Resource-Policy"] = "same-origin";
        headers["Cross-Origin-Opener-Policy"] = "same-origin";

        // Any port is accepted, because an SSH tunnel can change it.
        PublicUrl? portal = publicUrl?.At(http.Connection.LocalPort);
        if (request.Host.Host is not ("127.0.0.1" or "localhost" or "[::1]") && portal?.Names(request.Host) != true)
        {
            return RefuseAsync(http, portal is null
                ? "The dashboard answers only at 127.0.0.1 or localhost. Behind a proxy, start it with --public-url."
                : "The dashboard answers only at its public URL. Compare --public-url with the browser's address.");
        }

        bool isRead = HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method);
        string origin = portal?.Origin ?? $"http://{request.Host}";
        if (request.Headers.Origin.Count > 0 ? request.Headers.Origin != origin : !isRead)
        {
            return RefuseAsync(http, "The request does not come from a page of the dashboard."
                + (portal is null ? "" : " Compare --public-url with the browser's address."));
        }

        // The proxy may or may not have removed its own prefix.
        string path = request.Path.Value ?? "";
        int start = path.IndexOf(_root, StringComparison.Ordinal);
        if (start < 0)
        {
            // A page would reveal the random path in its links.
            return Results.Text(UseTheUrl, statusCode: StatusCodes.Status401Unauthorized).ExecuteAsync(http);
        }

        Urls.Prefix = portal?.Prefix + _root;
        request.Path = "/" + path[(start + _root.Length)..].TrimStart('/');
        http.Features.Set(portal);

        if (Matches(request.Headers[TokenHeader], Token))
        {
            SetCookie(http, portal);
            return Results.NoContent().ExecuteAsync(http);
        }

        if (isRead && Matches(request.Query[TokenParameter], Token))
        {
            SetCookie(http, portal);
            return RemoveTokenAsync(http);
        }

        return HasSession(request) || request.Path.StartsWithSegments("/assets")
            ? next(http)
            : PageResults.ProblemAsync(
                http, StatusCodes.Status401Unauthorized, "Open the URL with the token", UseTheUrl);
    }

    private static bool Matches(string? given, string secret) => CryptographicOperations.FixedTimeEquals(
        MemoryMarshal.AsBytes(given.AsSpan()), MemoryMarshal.AsBytes(secret.AsSpan()));

    private static Task RefuseAsync(HttpContext http, string reason) =>
        Results.Text(reason, statusCode: StatusCodes.Status403Forbidden).ExecuteAsync(http);

    private static Task RemoveTokenAsync(HttpContext http)
    {
        string target = Urls.Home + http.Request.Path.ToUriComponent().TrimStart('/')
            + new QueryBuilder(http.Request.Query.Where(parameter => parameter.Key != TokenParameter));

        // After a link on another site, a redirect would not carry the strict cookie, but a refresh does.
        return http.Request.Headers["Sec-Fetch-Site"] == "cross-site"
            ? PageResults.RefreshAsync(http, target) : PageResults.SeeOtherAsync(http, target);
    }

    // The cookies of a portal's other applications arrive too, and may be malformed or have the same name.
    private bool HasSession(HttpRequest request) => request.Headers.Cookie
        .SelectMany(header => (header ?? "").Split(';', StringSplitOptions.TrimEntries))
        .Any(pair => Matches(pair, $"{Cookie}={_session}"));

    private void SetCookie(HttpContext http, PublicUrl? portal) => http.Response.Cookies.Append(
        Cookie,
        _session,
        new CookieOptions
        {
            HttpOnly = true,
            SameSite = SameSiteMode.Strict,
            Secure = portal is { IsSecure: true },
            Path = Urls.Prefix,
        });
}
