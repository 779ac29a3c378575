using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Extensions;

namespace Swarm.Dashboard.Server;

/// <summary>
/// Admits only the user who started the dashboard. Other users of the host lack the token, and other web sites in the
/// user's browser fail the checks of Host and Origin.
/// </summary>
internal sealed class AccessGuard
{
    private const string TokenParameter = "token";
    private const string Policy = "default-src 'none'; style-src 'self'; script-src 'self'; img-src 'self'; "
        + "connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'";

    private readonly string _session = RandomNumberGenerator.GetHexString(64, lowercase: true);

    internal string Token { get; } = RandomNumberGenerator.GetHexString(48, lowercase: true);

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
        if (request.Host.Host is not ("127.0.0.1" or "localhost" or "[::1]"))
        {
            return Results.Text("The dashboard answers only at 127.0.0.1 or localhost.", statusCode: 403)
                .ExecuteAsync(http);
        }

        bool isRead = HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method);
        if (request.Headers.Origin.Count > 0 ? request.Headers.Origin != $"http://{request.Host}" : !isRead)
        {
            return Results.Text("The request does not come from a page of the dashboard.", statusCode: 403)
                .ExecuteAsync(http);
        }

        // Browsers share cookies between the ports of a host.
        string cookie = $"swarm-dashboard-{request.Host.Port ?? 80}";
        if (isRead && Matches(request.Query[TokenParameter], Token))
        {
            return ExchangeAsync(http, cookie);
        }

        return Matches(request.Cookies[cookie], _session) || request.Path.StartsWithSegments("/assets")
            ? next(http)
            : PageResults.ProblemAsync(
                http,
                StatusCodes.Status401Unauthorized,
                "Open the URL with the token",
                "Use the URL that 'swarm dashboard' printed when it started. Each start makes a new token.");
    }

    private static bool Matches(string? given, string secret) => CryptographicOperations.FixedTimeEquals(
        MemoryMarshal.AsBytes(given.AsSpan()), MemoryMarshal.AsBytes(secret.AsSpan()));

    private Task ExchangeAsync(HttpContext http, string cookie)
    {
        http.Response.Cookies.Append(
            cookie, _session, new CookieOptions { HttpOnly = true, SameSite = SameSiteMode.Strict });

        // A path that begins with two slashes would name another host.
        string target = "/" + http.Request.Path.ToUriComponent().TrimStart('/')
            + new QueryBuilder(http.Request.Query.Where(parameter => parameter.Key != TokenParameter));
        if (http.Request.Headers["Sec-Fetch-Site"] != "cross-site")
        {
            return PageResults.SeeOtherAsync(http, target);
        }

        // After a link on another site, a redirect would not carry the strict cookie, but a refresh does.
        http.Response.Headers["Refresh"] = $"0; url={target}";
        return Results.Text("Opening the dashboard…").ExecuteAsync(http);
    }
}
