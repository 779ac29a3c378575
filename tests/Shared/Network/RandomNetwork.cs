namespace Swarm.Tests;

/// <summary>The working links between some hosts. They change at random, but always connect all hosts.</summary>
internal sealed class RandomNetwork
{
    private readonly IReadOnlyList<string> _hosts;
    private readonly Random _random;
    private readonly List<(string A, string B)> _working;

    internal RandomNetwork(IReadOnlyList<string> hosts, Random random)
    {
        (_hosts, _random) = (hosts, random);
        _working = [.. Pairs];
    }

    private IEnumerable<(string A, string B)> Pairs =>
        _hosts.SelectMany((a, index) => _hosts.Skip(index + 1).Select(b => (a, b)));

    internal bool Works(string a, string b) => a == b || _working.Contains((a, b)) || _working.Contains((b, a));

    /// <summary>Heals up to two links, and cuts others until a tree is left, or a tree and one more link.</summary>
    internal void Change()
    {
        (string, string)[] older = Shuffle(_working);
        _working.AddRange(Shuffle(Pairs.Except(_working)).Take(2));
        int kept = _hosts.Count - _random.Next(2);
        foreach ((string, string) link in older.TakeWhile(_ => _working.Count > kept))
        {
            _working.Remove(link);
            _working.AddRange(IsConnected() ? [] : [link]);
        }
    }

    internal void Heal() => _working.AddRange([.. Pairs.Except(_working)]);

    public override string ToString() => string.Join(' ', _working.Order().Select(link => $"{link.A}-{link.B}"));

    private (string, string)[] Shuffle(IEnumerable<(string, string)> links) => [.. links.OrderBy(_ => _random.Next())];

    private bool IsConnected()
    {
        List<string> reached = [_hosts[0]];
        for (int i = 0; i < reached.Count; i++)
        {
            reached.AddRange([.. _hosts.Except(reached).Where(host => Works(reached[i], host))]);
        }

        return reached.Count == _hosts.Count;
    }
}
