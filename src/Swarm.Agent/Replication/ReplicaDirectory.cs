using Google.Protobuf;
using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;
using Swarm.Core.Messages;
using Swarm.Protocol.V1;
using ErrorCode = Swarm.Model.ErrorCode;

namespace Swarm.Agent.Replication;

/// <summary>
/// This agent's copy of the <see cref="ReplicaSet"/>. It is kept in the state folder, because a replica must start its
/// server before it can read the log. Thread-safe.
/// </summary>
internal sealed class ReplicaDirectory
{
    private static readonly JsonParser s_parser = new(JsonParser.Settings.Default.WithIgnoreUnknownFields(true));

    private readonly Lock _gate = new();
    private readonly Signal _changed = new();
    private readonly string _path;
    private volatile ReplicaSet _current;
    private ReplicaSet _saved;

    /// <exception cref="SwarmException">The file is damaged.</exception>
    public ReplicaDirectory(AgentOptions options)
    {
        _path = Path.Combine(options.State, "replicas.json");
        try
        {
            _saved = _current = File.Exists(_path) ? s_parser.Parse<ReplicaSet>(File.ReadAllText(_path)) : new();
        }
        catch (Exception e) when (e is InvalidProtocolBufferException or IOException or UnauthorizedAccessException)
        {
            throw new SwarmException(
                ErrorCode.BrokerUnavailable,
                $"'{_path}' cannot be read ({e.Message}): copy that file from another agent's state folder",
                e);
        }
    }

    /// <summary>The current state, which must not be modified.</summary>
    internal ReplicaSet Current => _current;

    /// <summary>Completes at the next change. Read it before <see cref="Current"/>.</summary>
    internal Task Changed => _changed.Next;

    internal void Apply(AgentInput.LogEntryRead entry) => Update(set => set.Apply(entry));

    /// <summary>Takes what is newer in a state that a checkpoint or a host of the log vouches for.</summary>
    internal void Adopt(ReplicaSet? reported) => Update(set => Merge(set, reported));

    /// <summary>Takes what is newer in a host's state, and only a signed recovery from another member's.</summary>
    internal void AdoptFromMember(AgentId sender, ReplicaSet? reported) => Update(set => Merge(
        set, set.Hosts().Any(host => host.Agent == sender.Text) ? reported : RecoverySignatures.Verify(set, reported)));

    /// <summary>Also believes changes since the known recovery, because all known hosts may be gone.</summary>
    internal void AdoptFromSeed(AgentId sender, ReplicaSet? reported)
    {
        AdoptFromMember(sender, reported);
        Update(set => !set.Hosts().Any() || RecoveryOf(set) == RecoveryOf(reported) ? Merge(set, reported) : set);

        static (long?, string?, ByteString?) RecoveryOf(ReplicaSet? set) =>
            (set?.RecoveredMicros, set?.Survivor?.Agent, set?.Recovery);
    }

    /// <summary>Records the new address or grant request of this agent's own server.</summary>
    internal void Move(Replica own) => Update(set => set.WithAddresses([own]));

    /// <summary>Makes the replication entries up to this time irrelevant, before a backup replaces the log.</summary>
    internal void IgnoreEntriesUpTo(long micros) => Update(set =>
    {
        ReplicaSet next = set.Clone();
        next.AsOfMicros = Math.Max(set.AsOfMicros, micros);
        return next;
    });

    /// <summary>Writes the current state durably, and returns it. Called before a server is started for it.</summary>
    /// <exception cref="SwarmException">It cannot be written.</exception>
    internal ReplicaSet Save()
    {
        lock (_gate)
        {
            if (!ReferenceEquals(_saved, _current))
            {
                DurableFile.Replace(_path, JsonFormatter.Default.Format(_current) + "\n");
                _saved = _current;
            }

            return _saved;
        }
    }

    private static ReplicaSet Merge(ReplicaSet set, ReplicaSet? reported) =>
        reported is not null && reported.Replicas.Concat(reported.Change?.Offers ?? []).Append(reported.Survivor)
            .Concat(reported.Retired).Concat([reported.Plan?.Host, reported.Plan?.Standby]).OfType<Replica>()
            .All(ReplicaSets.IsWellFormed) ? set.Merge(reported) : set;

    private void Update(Func<ReplicaSet, ReplicaSet> change)
    {
        lock (_gate)
        {
            ReplicaSet next = change(_current);
            if (!ReferenceEquals(next, _current))
            {
                _current = next;
                _changed.Raise();
            }
        }
    }
}
