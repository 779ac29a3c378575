using Swarm.Agent.Platform;

namespace Swarm.Agent.Configuration;

/// <summary>The connections to other agents.</summary>
public sealed record PeerOptions
{
    private const string ProxyVariable = "SWARM_PEERS__PROXY";
    private const string UserVariable = "SWARM_PEERS__PROXYUSER";
    private const string PasswordFileVariable = "SWARM_PEERS__PROXYPASSWORDFILE";

    /// <summary>The timeout for connecting to another agent and completing the handshake. Default 5 s.</summary>
    public TimeSpan IntroductionLimit { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The interval between pings on an active link. With <see cref="PingLimit"/> it bounds how long a dead peer goes
    /// unnoticed. Each ping costs 17 bytes. Default 1 s.
    /// </summary>
    public TimeSpan PingDelay { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The minimum ping timeout, after which a link is closed. The actual timeout is four times the slowest recent
    /// round trip, on a lossy path at least four times this value, and at most 20 s. Default 2 s.
    /// </summary>
    public TimeSpan PingLimit { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The maximum backoff between connection attempts. Below it, the backoff is an eighth of the time that the peer
    /// has been unreachable, and up to 2 s more while others are too. Default 60 s. A lower value reconnects sooner
    /// after a long outage, at the cost of more attempts.
    /// </summary>
    public TimeSpan MaxBackoff { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>
    /// Whether this agent forwards connections for members that have no direct path to another member or to the log.
    /// Default true.
    /// </summary>
    public bool Forward { get; init; } = true;

    /// <summary>
    /// An HTTP proxy, as <c>http://host:port</c>, for the agents, brokers and sites that cannot be reached directly.
    /// The workers that this agent starts inherit it. Default none; <c>https_proxy</c> is not read.
    /// </summary>
    public string? Proxy { get; init; }

    /// <summary>The user name for <see cref="Proxy"/>. Default none.</summary>
    public string? ProxyUser { get; init; }

    /// <summary>The file with that user's password, readable by its owner only. Default none.</summary>
    public string? ProxyPasswordFile { get; init; }

    /// <summary>Opens outgoing connections.</summary>
    internal TcpDialer Dialer => ProxyAddress is not { } address ? TcpDialer.Direct
        : new(new HttpProxy(address, string.IsNullOrEmpty(ProxyUser) ? null : ProxyUser, ProxyPasswordFile));

    /// <summary>The variables that give the proxy's settings to a worker.</summary>
    internal IEnumerable<KeyValuePair<string, string>> ProxyVariables => new Dictionary<string, string>
    {
        [ProxyVariable] = Proxy ?? "",
        [UserVariable] = ProxyUser ?? "",
        [PasswordFileVariable] = string.IsNullOrEmpty(ProxyPasswordFile) ? "" : Path.GetFullPath(ProxyPasswordFile),
    }.Where(variable => variable.Value.Length > 0);

    private HostPort? ProxyAddress =>
        Proxy?.Split("://") is ["http", var rest] ? HostPort.Read(rest.TrimEnd('/')) : null;

    /// <summary>The proxy's settings for a command without a configuration file, from an agent's variables.</summary>
    /// <exception cref="FormatException">They are unusable.</exception>
    internal static PeerOptions FromVariables(Func<string, string?> variable)
    {
        PeerOptions options = new()
        {
            Proxy = variable(ProxyVariable),
            ProxyUser = variable(UserVariable),
            ProxyPasswordFile = variable(PasswordFileVariable),
        };
        return options.GetProblems().FirstOrDefault() is not { } problem ? options
            : throw new FormatException($"The setting {problem}. It comes from the variables {ProxyVariable}*.");
    }

    // No message repeats a value, which may hold a password.
    internal IEnumerable<string> GetProblems()
    {
        if (ProxyAddress is null && $"{Proxy}{ProxyUser}{ProxyPasswordFile}".Length > 0)
        {
            yield return "'peers.proxy' must have the form http://HOST:PORT; put a login into 'peers.proxyUser' and "
                + "'peers.proxyPasswordFile'";
        }

        if (string.IsNullOrEmpty(ProxyUser) != string.IsNullOrEmpty(ProxyPasswordFile) || $"{ProxyUser}".Contains(':'))
        {
            yield return "'peers.proxyUser' must be a name without ':', and be set together with "
                + "'peers.proxyPasswordFile'";
        }
    }

    /// <summary>The options for a handshake after failed ones: its timeout doubles twice.</summary>
    internal PeerOptions AfterFailures(int failures) =>
        this with { IntroductionLimit = IntroductionLimit * (1 << Math.Min(failures, 2)) };
}
