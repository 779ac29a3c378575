using System.Net.Sockets;
using System.Text.RegularExpressions;

namespace Swarm.Tests;

/// <summary>
/// Claims the ports of a test's agents and brokers as <c>PortClaim</c> does. An agent's own claims end with its
/// process, so another test's agent could choose a port that a stopped one needs again.
/// </summary>
/// <param name="states">The folder that has the state folders.</param>
internal sealed partial class PortKeeper(string states) : IDisposable
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, Socket> _claims = [];
    private bool _isDisposed;

    /// <summary>Claims every saved port that no process has claimed.</summary>
    internal void ClaimSaved()
    {
        lock (_lock)
        {
            foreach (string port in _isDisposed ? [] : List(states).SelectMany(PortsOf).Except([.. _claims.Keys]))
            {
                Socket claim = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
                try
                {
                    claim.Bind(new UnixDomainSocketEndPoint($"\0swarm-port-{port}"));
                    _claims.Add(port, claim);
                }
                catch (SocketException)
                {
                    // Its agent still runs.
                    claim.Dispose();
                }
            }
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            foreach (Socket claim in _claims.Values)
            {
                claim.Dispose();
            }
        }
    }

    private static IEnumerable<string> PortsOf(string state) =>
        List(state).Select(server => Read(Path.Combine(server, "nats.conf"))).Append(Read(Path.Combine(state, "port")))
            .SelectMany(text => Port().Matches(text)).Select(match => match.Groups["port"].Value);

    private static string[] List(string folder) => Try(() => Directory.GetDirectories(folder)) ?? [];

    private static string Read(string file) => (File.Exists(file) ? Try(() => File.ReadAllText(file)) : null) ?? "";

    // Tests remove and lock state folders.
    private static T? Try<T>(Func<T> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    [GeneratedRegex("""\A(?<port>\d{1,5})\z|listen: ".*:(?<port>\d{1,5})""")]
    private static partial Regex Port();
}
