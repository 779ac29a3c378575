using System.Security.Cryptography.X509Certificates;
using Swarm.Agent.Security.Certificates;

namespace Swarm.Agent.Security.Tls;

/// <summary>
/// Authentication state shared by all calls on one connection. Calls run concurrently, so it is attached before the
/// first call.
/// </summary>
internal sealed class ConnectionAuthState
{
    private volatile CertificateVerdict? _verdict;
    private volatile bool _hasRequests;
    private int _refusalLogged;

    /// <summary>The validation result of the client certificate; null until the handshake completes.</summary>
    internal CertificateVerdict? Verdict { get => _verdict; set => _verdict = value; }

    /// <summary>
    /// The client's chain, which a linked site's trust list may accept although this swarm's does not.
    /// </summary>
    internal IReadOnlyList<X509Certificate2> Presented { get; set; } = [];

    /// <summary>The digest of the client's key, once a worker's first call has needed it.</summary>
    internal Digest? PresentedKey { get; set; }

    /// <summary>Whether the caller has made a request.</summary>
    internal bool HasRequests { get => _hasRequests; set => _hasRequests = value; }

    /// <summary>True only for the first refusal on this connection, which is the one that gets logged.</summary>
    internal bool IsFirstRefusal() => Interlocked.Exchange(ref _refusalLogged, 1) == 0;

    /// <summary>The state attached to a connection; null if the connection is not secured.</summary>
    internal static ConnectionAuthState? In(IDictionary<object, object?> connection) =>
        connection.TryGetValue(typeof(ConnectionAuthState), out object? item) ? (ConnectionAuthState?)item : null;
}
