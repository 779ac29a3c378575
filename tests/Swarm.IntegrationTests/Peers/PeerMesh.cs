using System.Security.Cryptography;
using Swarm.Agent.Configuration;
using Swarm.Agent.Peers.Routing;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.Security;
using Swarm.Model;

namespace Swarm.IntegrationTests.Peers;

/// <summary>Linked agents with one-letter names, each of which dials each other over its own wire.</summary>
internal sealed class PeerMesh : IAsyncDisposable
{
    private readonly Dictionary<char, PeerNode> _nodes = [];
    private readonly Dictionary<(char, char), TestWire> _wires = [];

    /// <summary>The blob that every agent serves.</summary>
    public static byte[] Content { get; } = RandomNumberGenerator.GetBytes(2_000_001);

    public PeerNode this[char name] => _nodes[name];

    public TestWire this[char from, char to] => _wires[(from, to)];

    /// <param name="swarm">The CA.</param>
    /// <param name="wires">Who can dial whom: in "ab cb", a and c dial b.</param>
    /// <param name="closed">The agents that do not forward.</param>
    public static async Task<PeerMesh> StartAsync(TestAuthority swarm, string wires, string closed = "")
    {
        PeerMesh mesh = new();
        foreach (char name in wires.Where(char.IsLetter).Distinct())
        {
            mesh._nodes[name] = await PeerNode.StartAsync(
                await swarm.PeerAsync($"{name}"),
                change: serving => serving with
                {
                    OpenBlob = (_, offset) => new MemoryStream(Content, writable: false) { Position = offset },
                },
                options: new PeerOptions { Forward = !closed.Contains(name) });
        }

        foreach ((char from, PeerNode node) in mesh._nodes)
        {
            foreach ((char to, PeerNode other) in mesh._nodes)
            {
                mesh._wires[(from, to)] = new TestWire(other.Port);
                if (wires.Contains($"{from}{to}", StringComparison.Ordinal))
                {
                    mesh[from, to].Heal();
                }
            }

            node.Transport.SetIncarnation(node.Key);
            node.Transport.Link(
                [.. mesh._nodes.Select(one => one.Value.AsMember with { Endpoint = mesh[from, one.Key].Endpoint })]);
        }

        return mesh;
    }

    /// <summary>"Direct", "Reversed", the forwarders' letters, or "" without a path.</summary>
    public string PathOf(char from, string target) => this[from].Routes.To(target).Report() switch
    {
        { Kind: PathKind.Relayed } path => string.Concat(path.Via),
        var path => $"{path.Kind}",
    };

    public Task UntilPathAsync(char from, string target, string path) => Until.HoldsAsync(
        () => PathOf(from, target) == path, TimeSpan.FromSeconds(25), $"the path from {from} to {target} is '{path}'");

    /// <summary>Downloads the blob, and resumes as an agent does when a change of path interrupts it.</summary>
    public async Task<byte[]> ReadAsync(char from, char holder, CancellationToken cancellationToken)
    {
        DataOffer offer = new(this[holder].Name, this[from, holder].Endpoint, 0, Digest.Of("x"u8), 0);
        using MemoryStream bytes = new();
        while (bytes.Length < Content.Length)
        {
            await using Stream stream = await this[from].Transport.OpenAsync(offer, bytes.Length, 0, cancellationToken);
            await stream.CopyToAsync(bytes, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return bytes.ToArray();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (IAsyncDisposable part in _nodes.Values.Concat<IAsyncDisposable>(_wires.Values))
        {
            await part.DisposeAsync();
        }
    }
}
