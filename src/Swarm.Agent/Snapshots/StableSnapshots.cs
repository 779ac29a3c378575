using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Snapshots;

/// <summary>
/// The stable snapshots that this agent has verified. They are kept in the state folder, one on each line. Without
/// the file an agent asks a peer or reads more of the log. Thread-safe.
/// </summary>
internal sealed class StableSnapshots
{
    private const int Recent = 4;

    // Older snapshots only serve as points to trim at, so four a day are enough.
    private const long SpacingMicros = 6 * 3_600_000_000L;
    private const int MaxCount = 8_192;

    private readonly Lock _gate = new();
    private readonly string _path;
    private readonly ILogger _log;
    private readonly Signal _changed = new();
    private volatile StableSnapshot[] _all = [];

    public StableSnapshots(AgentOptions options, ILogger<StableSnapshots> log)
    {
        (_path, _log) = (Path.Combine(options.State, "checkpoints"), log);
        try
        {
            _all = File.Exists(_path) ? [.. File.ReadLines(_path).Select(Parse).OfType<StableSnapshot>()] : [];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Log.RecordUnusable(log, _path, e.Message);
        }
    }

    /// <summary>All of them, oldest first.</summary>
    internal IReadOnlyList<StableSnapshot> All => _all;

    /// <summary>Completes when the next one is added. Read it before <see cref="All"/>.</summary>
    internal Task Changed => _changed.Next;

    /// <summary>The sequence numbers of the newest few.</summary>
    internal IReadOnlyList<ulong> Newest => [.. _all.TakeLast(Recent).Select(one => one.Sequence)];

    /// <summary>
    /// Records the newest snapshot. Any at or after its position belong to a log that was replaced.
    /// </summary>
    internal void Add(StableSnapshot snapshot)
    {
        lock (_gate)
        {
            StableSnapshot[] all = [.. _all.Where(one => one.Sequence < snapshot.Sequence), snapshot];
            _all =
            [
                .. all.SkipLast(Recent).DistinctBy(one => one.BrokerMicros / SpacingMicros).TakeLast(MaxCount),
                .. all.TakeLast(Recent),
            ];
            Save();
        }

        _changed.Raise();
    }

    /// <summary>Forgets a snapshot that the log does not have.</summary>
    internal void Remove(ulong sequence)
    {
        lock (_gate)
        {
            if (_all.Any(one => one.Sequence == sequence))
            {
                _all = [.. _all.Where(one => one.Sequence != sequence)];
                Save();
            }
        }
    }

    private static StableSnapshot? Parse(string line) =>
        line.Split(' ') is [var position, var time, var name] && ulong.TryParse(position, out ulong sequence)
        && sequence > 1 && long.TryParse(time, out long micros) && Digest.TryParse(name, out Digest digest)
            ? new StableSnapshot(sequence, micros, digest) : null;

    private void Save()
    {
        try
        {
            DurableFile.Replace(
                _path, string.Concat(_all.Select(one => $"{one.Sequence} {one.BrokerMicros} {one.Digest}\n")));
        }
        catch (SwarmException e)
        {
            Log.RecordUnusable(_log, _path, e.Message);
        }
    }
}
