using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.Peers;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Peers.Enrolment;
using Swarm.Protocol.V1;

namespace Swarm.Agent.Replication;

/// <summary>
/// Brings the news of a recovery to the retired replicas, which may still have a quorum among themselves. A replica
/// asks the members that it knows and those that call it, and the members of a recovered swarm call the retired ones.
/// </summary>
internal sealed class RecoveryGossip(
    AgentOptions options, PeerIdentity identity, ReplicaDirectory directory, TimeProvider time,
    ILogger<RecoveryGossip> logger)
{
    /// <summary>What a recovery means for the work of an agent that used the old log.</summary>
    internal const string LostWork = "Whatever the old replicas accepted after the end of that copy is lost: submit "
        + "the campaigns that 'swarm pool lost' then lists again, and note that their activities may have run already";

    private const int CallersPerTurn = 8;
    private const int MaxSeeds = 32;
    private const int TurnsPerRound = 15;

    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private readonly long _recoveryAtStart = directory.Current.RecoveredMicros;
    private readonly SeedFile _seeds = new(options.State);
    private readonly ConcurrentDictionary<AgentId, string> _callers = new();
    private readonly ConcurrentDictionary<AgentId, string> _hostAddresses = new();
    private readonly ConcurrentDictionary<string, long> _recoveryKnownTo = new();

    private bool IsServer => directory.Current.Recoverable().Any(server => server.Agent == options.Name);

    /// <summary>Notes a peer that has opened a link, to ask it at the next turn.</summary>
    internal void OnLinked(AgentId peer, string endpoint)
    {
        if (IsServer)
        {
            _callers[peer] = endpoint;
        }

        // Any of them may be a survivor that has moved since it signed the recovery.
        if (directory.Current.Hosts().Any(host => host.Agent == peer.Text))
        {
            _hostAddresses[peer] = endpoint;
        }
    }

    /// <summary>Takes the news from a member's reply or call.</summary>
    /// <exception cref="SwarmException">The state folder cannot be written.</exception>
    internal void Learn(AgentId member, string endpoint, ReplicaSet? reported)
    {
        lock (_gate)
        {
            directory.AdoptFromMember(member, reported);
            long recovery = directory.Current.RecoveredMicros;
            if (recovery != _recoveryAtStart && recovery == reported?.RecoveredMicros)
            {
                SaveForRestart(endpoint);
            }
        }
    }

    /// <summary>
    /// Saves the news of a recovery, from whichever source, with the addresses of the members that have been in touch.
    /// These may be the only ones at which the next process can find the recovered swarm.
    /// </summary>
    /// <exception cref="SwarmException">The state folder cannot be written.</exception>
    internal void SaveForRestart(params string[] informants)
    {
        lock (_gate)
        {
            directory.Save();
            _seeds.Write(
                [.. informants, .. _hostAddresses.Values, .. _seeds.Read().Union(_callers.Values).Take(MaxSeeds)]);
        }
    }

    /// <summary>Finds out whether this agent's replica was retired while it was down.</summary>
    internal async Task AskBeforeServingAsync(CancellationToken cancellationToken)
    {
        await AskAsync(Contacts(), cancellationToken);
        if (directory.Current is { Survivor: { } survivor } set && set.RecoveredMicros != _recoveryAtStart)
        {
            Log.RetiredByRecovery(logger, survivor.Agent, LostWork);
        }
    }

    /// <summary>Runs until canceled. It needs no log, so it also runs while the agent waits for a quorum.</summary>
    internal async Task RunAsync(CancellationToken cancellationToken)
    {
        using PeriodicTimer timer = new(s_interval, time);
        for (long turn = 0; await timer.WaitForNextTickAsync(cancellationToken); turn++)
        {
            string[] callers = [.. _callers.Take(CallersPerTurn).Where(_callers.TryRemove).Select(one => one.Value)];
            await AskAsync(callers, cancellationToken);
            if (turn % TurnsPerRound == 1)
            {
                await Task.WhenAll(directory.Current.Retired.Select(retired => TellAsync(retired, cancellationToken))
                    .Append(AskAsync(Contacts(), cancellationToken)));
            }
        }
    }

    private IEnumerable<string> Contacts() => !IsServer ? []
        : directory.Current.Hosts().Where(server => server.Agent != options.Name).Select(server => server.Endpoint)
            .Union(options.Join).Union(_seeds.Read().Take(MaxSeeds)).Except([options.Endpoint]);

    private Task AskAsync(IEnumerable<string> endpoints, CancellationToken cancellationToken) =>
        Task.WhenAll(endpoints.Select(endpoint => CallAsync(
            () => new(endpoint, null, identity, options.Peers, time),
            (_, welcome) =>
            {
                Learn(welcome.Host, endpoint, welcome.Replicas);
                return Task.CompletedTask;
            },
            cancellationToken)));

    private async Task TellAsync(Replica retired, CancellationToken cancellationToken)
    {
        long recovery = directory.Current.RecoveredMicros;
        if (retired.Agent != options.Name && _recoveryKnownTo.GetValueOrDefault(retired.Agent) < recovery)
        {
            await CallAsync(Connect, NoteAsync, cancellationToken);
        }

        // The call itself carries the news, because the replica may be unable to call back.
        PeerConnection Connect() => new(retired.Endpoint, AgentId.Parse(retired.Agent), identity, options.Peers, time)
        {
            Recovery = directory.Current,
        };

        Task NoteAsync(PeerConnection _, PeerWelcome welcome)
        {
            _recoveryKnownTo[retired.Agent] = welcome.Replicas?.RecoveredMicros ?? 0;
            return Task.CompletedTask;
        }
    }

    private static async Task CallAsync(
        Func<PeerConnection> connect, Func<PeerConnection, PeerWelcome, Task> handle,
        CancellationToken cancellationToken)
    {
        try
        {
            using PeerConnection connection = connect();
            await handle(connection, (await connection.EnterAsync(cancellationToken)).Welcome);
        }
        catch (Exception e) when (e is SwarmException or IOException
            || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            // The next round tries again.
        }
    }
}
