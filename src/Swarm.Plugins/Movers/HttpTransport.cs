using System.Net;
using System.Reflection;
using Swarm.Model;

namespace Swarm.Plugins.Movers;

/// <summary>The HTTP client and the proxy that the built-in movers share.</summary>
internal sealed class HttpTransport(HttpOptions options)
{
    private const int MaxBufferedBytes = 256 << 20;

    /// <summary>The variables that name a proxy.</summary>
    internal static readonly string[] ProxyVariables =
        ["https_proxy", "HTTPS_PROXY", "http_proxy", "HTTP_PROXY", "all_proxy", "ALL_PROXY"];

    private readonly Lock _gate = new();
    private HttpClient? _client;

    /// <summary>The client. It follows no redirects, has no time limit, and lives as long as the agent.</summary>
    /// <exception cref="SwarmException">The proxy settings are unusable.</exception>
    internal HttpClient Client
    {
        get
        {
            lock (_gate)
            {
                return _client ??= NewClient(Proxy());
            }
        }
    }

    /// <summary>The proxy; null if .NET's own reading of the environment will do.</summary>
    /// <exception cref="SwarmException">The proxy settings are unusable.</exception>
    internal IWebProxy? Proxy()
    {
        if (options.Proxy is not { Length: > 0 } text)
        {
            string? listed =
                Environment.GetEnvironmentVariable("no_proxy") ?? Environment.GetEnvironmentVariable("NO_PROXY");
            string[] exceptions =
                [.. options.NoProxy, .. (listed ?? "").Split([',', ' '], StringSplitOptions.RemoveEmptyEntries)];
            return exceptions.Length == 0 ? null : new BypassingProxy(HttpClient.DefaultProxy, exceptions);
        }

        if (!Uri.TryCreate(text, UriKind.Absolute, out Uri? address)
            || address is not { Scheme: "http" or "https" or "socks5", UserInfo.Length: 0 })
        {
            throw new SwarmException(
                ErrorCode.CannotStart,
                "movers.http.proxy must have the form http://HOST:PORT; put a login into proxyUser and "
                + "proxyPasswordFile");
        }

        return new BypassingProxy(new FixedProxy(address), options.NoProxy)
        {
            Credentials = options.ProxyUser is null ? null : new NetworkCredential(
                options.ProxyUser, SecretFile.Read(options.ProxyPasswordFile, "movers.http.proxyPasswordFile")),
        };
    }

    /// <summary>Which proxy is used, without its login.</summary>
    internal string Describe() =>
        ProxyVariables.Select(Environment.GetEnvironmentVariable).Prepend(options.Proxy)
            .FirstOrDefault(one => !string.IsNullOrEmpty(one)) is { } proxy
            ? $"through the proxy {proxy[(proxy.LastIndexOf('@') + 1)..]}" : "without a proxy";

    /// <summary>The wait that an answer's <c>Retry-After</c> asks for; null if it has none.</summary>
    internal static TimeSpan? RetryAfter(HttpResponseMessage answer, TimeProvider time) =>
        answer.Headers.RetryAfter is { } after
            ? after.Delta ?? after.Date - (answer.Headers.Date ?? time.GetUtcNow()) : null;

    private static HttpClient NewClient(IWebProxy? proxy)
    {
        HttpClient client = new(new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            AutomaticDecompression = DecompressionMethods.None,
            ConnectTimeout = TimeSpan.FromSeconds(20),
            PooledConnectionLifetime = TimeSpan.FromMinutes(5),
            Proxy = proxy,
            UseCookies = false,
        })
        {
            MaxResponseContentBufferSize = MaxBufferedBytes,
            Timeout = Timeout.InfiniteTimeSpan,
        };
        string version = typeof(HttpTransport).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!
            .InformationalVersion.Split('+')[0];
        client.DefaultRequestHeaders.UserAgent.ParseAdd($"swarm/{version} (workflow agent)");
        return client;
    }

    private sealed class FixedProxy(Uri address) : IWebProxy
    {
        public ICredentials? Credentials { get; set; }

        public Uri GetProxy(Uri destination) => address;

        public bool IsBypassed(Uri host) => false;
    }
}
