using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Swarm.Protocol.V1;

namespace Swarm.Tests;

/// <summary>
/// A Byzantine member. The real agent is killed and impersonated with its certificate, key and incarnation, before the
/// failure detector notices.
/// </summary>
internal sealed class HostileMember : IDisposable
{
    private const int MessagesPerFrame = 8;
    private const int FramesInLink = 8;
    private const int CorruptPerRound = 2;

    private readonly TestAgent[] _targets;
    private readonly X509Certificate2Collection _certificates;
    private readonly ECDsa _key;
    private readonly Random _random;
    private readonly HostileClient[] _links;
    private readonly HostileClient[] _sockets;
    private readonly HostileClient[] _anonymous;

    private HostileMember(TestSwarm swarm, TestAgent taken, JsonElement status, Random random)
    {
        _random = random;
        _targets = [.. swarm.Agents.Where(agent => agent != taken)];
        _certificates = ReadCertificates(taken.StateFolder);
        _key = _certificates[0].GetECDsaPrivateKey()!;
        Messages = new ByzantineMessageGenerator(
            new MemberKey { Agent = taken.Name, Incarnation = status.GetProperty("incarnation").GetUInt64() },
            [.. _targets.Select(agent => agent.Name)],
            status.GetProperty("epoch").GetInt64(),
            _key,
            random)
        {
            Swarm = Convert.FromHexString(status.GetProperty("swarmId").GetString()!),
        };
        _links = [.. _targets.Select(agent => HostileClient.OfPort(agent.Endpoint, _certificates, Fork()))];
        _anonymous = [.. _targets.Select(agent => HostileClient.OfPort(agent.Endpoint, null, Fork()))];
        _sockets = [.. _targets.Select(agent => HostileClient.OfSocket(swarm.Home.SocketOf(agent.Name), Fork()))];
    }

    internal ByzantineMessageGenerator Messages { get; }

    /// <summary>The number of messages sent, valid or corrupt.</summary>
    internal long Sent { get; private set; }

    /// <summary>The count of each response.</summary>
    internal IEnumerable<(string Answer, long Count)> Responses =>
        from client in _links.Concat(_anonymous).Concat(_sockets)
        from answer in client.Responses
        group answer.Value by answer.Key into same
        orderby same.Key
        select (same.Key, same.Sum());

    internal static async Task<HostileMember> TakeOverAsync(TestSwarm swarm, TestAgent taken, Random random)
    {
        CommandResult status = await swarm.Home.RunAsync("agent", "status", taken.Name, "--output", "json");
        HostileMember member = new(swarm, taken, status.AssertSuccess().Json, random);
        await taken.KillAsync();
        return member;
    }

    /// <summary>Reads an agent's certificate chain and private key.</summary>
    internal static X509Certificate2Collection ReadCertificates(string stateFolder)
    {
        X509Certificate2Collection chain = [];
        chain.ImportFromPemFile(Path.Combine(stateFolder, "identity", "certificate.pem"));
        using X509Certificate2 bare = chain[0];
        using ECDsa key = ECDsa.Create();
        key.ImportFromPem(File.ReadAllText(Path.Combine(stateFolder, "agent.key")));
        chain[0] = bare.CopyWithPrivateKey(key);
        return chain;
    }

    /// <summary>Broadcasts two conflicting, validly signed votes in each of the given number of slots.</summary>
    internal Task EquivocateAsync(int slots, CancellationToken ct) =>
        BroadcastAsync(Enumerable.Range(0, slots).SelectMany(slot => Messages.Equivocate(slot)), ct);

    /// <summary>Broadcasts the messages with a heartbeat.</summary>
    internal async Task BroadcastAsync(IEnumerable<PeerEnvelope> messages, CancellationToken ct)
    {
        PeerFrame frame = new() { Incarnation = Messages.Incarnation };
        frame.Messages.Add(Messages.Heartbeat());
        frame.Messages.AddRange(messages);
        Sent += frame.Messages.Count * _targets.Length;
        await Task.WhenAll(_links.Select(link => link.LinkAsync([frame], ct)));
    }

    /// <summary>Sends this many messages to the other members concurrently and waits for the responses.</summary>
    internal async Task AttackAsync(long messages, CancellationToken ct)
    {
        long end = Sent + messages;
        while (Sent < end)
        {
            List<Task> all = [];
            for (int target = 0; target < _targets.Length; target++)
            {
                PeerFrame[] frames =
                    [.. Enumerable.Range(0, FramesInLink).Select(_ => Messages.Frame(MessagesPerFrame))];
                all.Add(_links[target].LinkAsync(frames, ct));
                Sent += FramesInLink * MessagesPerFrame;
            }

            await Task.WhenAll(all);
            all.Clear();
            for (int target = 0; target < _targets.Length; target++)
            {
                all.AddRange(SendCorrupt(target, ct));
            }

            Sent += all.Count;
            await Task.WhenAll(all);
        }
    }

    public void Dispose()
    {
        foreach (HostileClient client in _links.Concat(_anonymous).Concat(_sockets))
        {
            client.Dispose();
        }

        _key.Dispose();
        foreach (X509Certificate2 certificate in _certificates)
        {
            certificate.Dispose();
        }
    }

    private IEnumerable<Task> SendCorrupt(int target, CancellationToken ct)
    {
        for (int i = 0; i < CorruptPerRound; i++)
        {
            yield return _links[target].SendCorruptRequestAsync("Peer", Messages.Frame(1), ct);
            yield return _links[target].SendCorruptRequestAsync("Control", Messages.Frame(1), ct);
            yield return _anonymous[target].SendCorruptRequestAsync(
                _random.Next(2) == 0 ? "Peer" : "Control", Messages.Frame(1), ct);
            yield return _sockets[target].SendCorruptRequestAsync("Control", Messages.Frame(1), ct);
        }

        yield return _links[target].SendCorruptFrameAsync(Messages.Frame(1), ct);
        yield return HostileClient.SendNoiseAsync(_targets[target].Endpoint, _random, ct);
    }

    private Random Fork() => new(_random.Next());
}
