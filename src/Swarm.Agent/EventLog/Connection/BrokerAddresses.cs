using NATS.Client.Core;

namespace Swarm.Agent.EventLog.Connection;

/// <summary>The configured addresses of a broker, tried in turn, each with its own credentials.</summary>
/// <remarks>
/// The client also tries the addresses that a cluster advertises. Behind a tunnel those lead nowhere, or to another
/// program, so every attempt is redirected to a configured address.
/// </remarks>
internal sealed class BrokerAddresses
{
    private const int DefaultPort = 4222;

    private readonly Uri[] _addresses;
    private readonly string? _token;
    private int _current = -1;

    /// <summary>Parses a list such as <c>tls://a:4222, nats://user:password@b</c>.</summary>
    /// <param name="urls">The list.</param>
    /// <param name="token">For addresses without credentials of their own.</param>
    /// <exception cref="SwarmException">The list is empty or malformed.</exception>
    internal BrokerAddresses(string urls, string? token)
    {
        _token = token;
        _addresses =
            [.. urls.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries).Select(Parse)];
        if (_addresses.Length == 0)
        {
            throw Malformed();
        }
    }

    /// <summary>Replaces the list at each attempt, for a broker that can move.</summary>
    internal Func<IReadOnlyList<string>>? Moving { get; init; }

    /// <summary>How many addresses there are.</summary>
    internal int Count => _addresses.Length;

    /// <summary>The list without credentials.</summary>
    internal string Url => string.Join(',', _addresses.Select(one => $"{one.Scheme}://{one.Host}:{one.Port}"));

    /// <summary>The current addresses, as <c>host:port</c>.</summary>
    internal IEnumerable<string> All => (Moving?.Invoke() is { Count: > 0 } urls ? urls.Select(Parse) : _addresses)
        .Select(one => $"{one.Host}:{one.Port}");

    /// <summary>The credentials for each attempt.</summary>
    internal NatsAuthOpts Auth => _addresses.All(one => one.UserInfo.Length == 0)
        ? new NatsAuthOpts { Token = _token }
        : new NatsAuthOpts { AuthCredCallback = (_, _) => new(CredentialsOf(_addresses[_current])) };

    /// <summary>Where the client's next attempt goes instead of the address that it chose.</summary>
    /// <remarks>
    /// The client keeps the scheme of its choice, so a <c>tls://</c> address may only replace another one.
    /// </remarks>
    internal (string Host, int Port) Next((string Host, int Port) chosen)
    {
        if (Moving?.Invoke() is { Count: > 0 } urls)
        {
            Uri next = Parse(urls[_current = (_current + 1) % urls.Count]);
            return (next.Host, next.Port);
        }

        string scheme = Array.Find(_addresses, one => (one.Host, one.Port) == chosen)?.Scheme
            ?? (_addresses.All(one => one.Scheme == "tls") ? "tls" : "nats");
        do
        {
            _current = (_current + 1) % _addresses.Length;
        }
        while (_addresses[_current].Scheme != scheme);

        return (_addresses[_current].Host, _addresses[_current].Port);
    }

    private NatsAuthCred CredentialsOf(Uri address) => address.UserInfo.Split(':', 2) switch
    {
        [var user, var password] =>
            NatsAuthCred.FromUserInfo(Uri.UnescapeDataString(user), Uri.UnescapeDataString(password)),
        [{ Length: > 0 } token] => NatsAuthCred.FromToken(Uri.UnescapeDataString(token)),
        _ => NatsAuthCred.FromToken(_token ?? ""),
    };

    private static Uri Parse(string text)
    {
        string full = text.Contains("://", StringComparison.Ordinal) ? text : $"nats://{text}";
        if (!Uri.TryCreate(full, UriKind.Absolute, out Uri? uri)
            || uri is not { Scheme: "nats" or "tls", Host: not "" })
        {
            throw Malformed();
        }

        return uri.Port > 0 ? uri : new UriBuilder(uri) { Port = DefaultPort }.Uri;
    }

    // The text is not repeated: it may contain a password.
    private static SwarmException Malformed() => new(
        ErrorCode.BrokerUnavailable,
        "a broker address cannot be read: write pool.url as nats://host:port or tls://host:port");
}
