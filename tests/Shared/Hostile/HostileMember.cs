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
    private const int WordsInFrame = 8;
    private const int FramesInLink = 8;
    private const int SpoiltOfEight = 2;

    private readonly TestAgent[] _targets;
    private readonly X509Certificate2Collection _certificates;
    private readonly ECDsa _key;
    private readonly Random _draw;
    private readonly HostileClient[] _links;
    private readonly HostileClient[] _sockets;
    private readonly HostileClient[] _strangers;

    private HostileMember(TestSwarm swarm, TestAgent taken, JsonElement status, Random draw)
    {
        _draw = draw;
        _targets = [.. swarm.Agents.Where(agent => agent != taken)];
        _certificates = ReadCertificates(taken.StateFolder);
        _key = _certificates[0].GetECDsaPrivateKey()!;
        Words = new HostileWords(
            new MemberKey { Agent = taken.Name, Incarnation = status.GetProperty("incarnation").GetUInt64() },
            [.. _targets.Select(agent => agent.Name)],
            status.GetProperty("epoch").GetInt64(),
            _key,
            draw)
        {
            Swarm = Convert.FromHexString(status.GetProperty("swarmId").GetString()!),
        };
        _links = [.. _targets.Select(agent => HostileClient.OfPort(agent.Endpoint, _certificates, Fork()))];
        _strangers = [.. _targets.Select(agent => HostileClient.OfPort(agent.Endpoint, null, Fork()))];
        _sockets = [.. _targets.Select(agent => HostileClient.OfSocket(swarm.Home.SocketOf(agent.Name), Fork()))];
    }

    internal HostileWords Words { get; }

    /// <summary>The number of messages sent, valid or corrupt.</summary>
    internal long Sent { get; private set; }

    /// <summary>The count of each response.</summary>
    internal IEnumerable<(string Answer, long Count)> Answers =>
        from client in _links.Concat(_strangers).Concat(_sockets)
        from answer in client.Answers
        group answer.Value by answer.Key into same
        orderby same.Key
        select (same.Key, same.Sum());

    internal static async Task<HostileMember> TakeOverAsync(TestSwarm swarm, TestAgent taken, Random draw)
    {
        CommandResult status = await swarm.Home.RunAsync("agent", "status", taken.Name, "--output", "json");
        HostileMember member = new(swarm, taken, status.Well().Json, draw);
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
        SayAsync(Enumerable.Range(0, slots).SelectMany(slot => Words.Equivocate(slot)), ct);

    /// <summary>Broadcasts the messages with a heartbeat.</summary>
    internal async Task SayAsync(IEnumerable<PeerEnvelope> words, CancellationToken ct)
    {
        PeerFrame frame = new() { Incarnation = Words.Incarnation };
        frame.Messages.Add(Words.Heartbeat());
        frame.Messages.AddRange(words);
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
                PeerFrame[] frames = [.. Enumerable.Range(0, FramesInLink).Select(_ => Words.Frame(WordsInFrame))];
                all.Add(_links[target].LinkAsync(frames, ct));
                Sent += FramesInLink * WordsInFrame;
            }

            await Task.WhenAll(all);
            all.Clear();
            for (int target = 0; target < _targets.Length; target++)
            {
                all.AddRange(Spoil(target, ct));
            }

            Sent += all.Count;
            await Task.WhenAll(all);
        }
    }

    public void Dispose()
    {
        foreach (HostileClient client in _links.Concat(_strangers).Concat(_sockets))
        {
            client.Dispose();
        }

        _key.Dispose();
        foreach (X509Certificate2 certificate in _certificates)
        {
            certificate.Dispose();
        }
    }

    private IEnumerable<Task> Spoil(int target, CancellationToken ct)
    {
        for (int i = 0; i < SpoiltOfEight; i++)
        {
            yield return _links[target].SpoilAsync("Peer", Words.Frame(1), ct);
            yield return _links[target].SpoilAsync("Control", Words.Frame(1), ct);
            yield return _strangers[target].SpoilAsync(_draw.Next(2) == 0 ? "Peer" : "Control", Words.Frame(1), ct);
            yield return _sockets[target].SpoilAsync("Control", Words.Frame(1), ct);
        }

        yield return _links[target].SpoilLinkAsync(Words.Frame(1), ct);
        yield return HostileClient.MumbleAsync(_targets[target].Endpoint, _draw, ct);
    }

    private Random Fork() => new(_draw.Next());
}
