using System.Runtime.CompilerServices;
using Swarm.Agent.Platform;
using Swarm.Agent.Runtime;
using Swarm.Agent.Staging.Outputs;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Core.Views;

namespace Swarm.Agent.Staging;

/// <summary>
/// Refuses a file whose destination an unordered activity of its campaign fills with another from a different agent.
/// <see cref="PathClaims"/> does that for the paths of one agent.
/// </summary>
/// <remarks>
/// An attempt first claims its manifest in the log, with a progress note, and then compares it with the results and
/// claims that it finds there. Of two attempts that end together, at least the later one sees the other.
/// </remarks>
internal sealed class DestinationGuard(
    LocalAgentInfo self,
    ICoreReader reader,
    LogWriter writer,
    AgentMailbox mailbox,
    DataFabric fabric,
    TriggerOverwrites overwrites)
{
    private static readonly TimeSpan s_writeLimit = TimeSpan.FromMinutes(1);

    /// <summary>Compares destinations across the campaigns of a trigger.</summary>
    internal TriggerOverwrites Overwrites => overwrites;

    /// <summary>The announcement of outputs. A later note of the attempt must keep its claim.</summary>
    internal static StatusNote NoteOf(OutputManifest outputs) =>
        new("publishing its outputs", new StatusFacts { Claim = outputs.Digest });

    /// <summary>Announces and checks the outputs of an attempt of this agent.</summary>
    /// <returns>The files that a later activity has replaced, as when a lost result is computed again.</returns>
    /// <exception cref="SwarmException">A destination is taken, or the log is unavailable.</exception>
    internal Task<IReadOnlySet<(DataRef Output, string Below)>> ClaimAsync(
        RunOrder order, OutputManifest outputs, ActivityState state, CancellationToken cancellationToken) => ClaimAsync(
            order,
            outputs,
            async note =>
            {
                // The core repeats the note in its own reports, but would send the first one seconds later.
                RunReport report = new(order.Activity, order.Attempt, state, note);
                await mailbox.PostAsync(new AgentInput.RunAdvanced(report), cancellationToken);
                return await reader.QueryAsync(
                    (core, _) => new LogEntry.Running(core.Self, [report.For(core.Queries.Protocol)]),
                    cancellationToken);
            },
            cancellationToken);

    /// <summary>The same for the result of an attempt that a linked site has run.</summary>
    /// <exception cref="SwarmException">A destination is taken, or the log is unavailable.</exception>
    internal Task ClaimAsync(
        RunOrder order, OutputManifest outputs, string site, CancellationToken cancellationToken) => ClaimAsync(
            order,
            outputs,
            async note =>
            {
                RunReport report = new(order.Activity, order.Attempt, ActivityState.Running, note);
                int protocol = await reader.QueryAsync((core, _) => core.Queries.Protocol, cancellationToken);
                return new LogEntry.DelegationsReported(site, [report.For(protocol)], []);
            },
            cancellationToken);

    /// <summary>
    /// Checks the files that an attempt has replaced. The paths of two agents are one if they share a folder, which
    /// shows when the replaced file is what the other has published.
    /// </summary>
    /// <exception cref="SwarmException">An unordered activity had published one of them.</exception>
    internal async Task CheckReplacedAsync(
        RunOrder order, OutputManifest outputs, Publication publication, CancellationToken cancellationToken)
    {
        if (publication.Replaced.Count == 0 || !order.Spec.Outputs.Any(output => output is DataRef.At))
        {
            return;
        }

        long acceptedMicros = await reader.QueryAsync(
            (core, _) => core.Queries.Find(order.Activity.Campaign)?.AcceptedMicros ?? 0, cancellationToken);
        await foreach (Clash clash in FindClashesAsync(order, outputs, cancellationToken))
        {
            string path = RefPath.Join(DestinationIndex.KeyOf(clash.Output), clash.Below);

            // A file from before the campaign has that content by chance.
            if (!clash.IsRivalLater
                && publication.Replaced.TryGetValue(path, out (string Backup, long ChangedNanos) replaced)
                && replaced.ChangedNanos / 1000 >= acceptedMicros && FileCalls.MayRead(replaced.Backup)
                && (await FileHasher.HashAsync(replaced.Backup, cancellationToken)).Digest == clash.Theirs)
            {
                throw clash.ToConflict();
            }
        }
    }

    private async Task<IReadOnlySet<(DataRef Output, string Below)>> ClaimAsync(
        RunOrder order,
        OutputManifest outputs,
        Func<StatusNote, Task<LogEntry>> announce,
        CancellationToken cancellationToken)
    {
        HashSet<(DataRef Output, string Below)> superseded = [];
        if (outputs.Count == 0 || !DestinationIndex.DestinationsOf(order.Spec).Any())
        {
            return superseded;
        }

        // A generator may add a rival during the upload.
        bool mayGrow = order.Spec.Outputs.Any(output => output is DataRef.Uri)
            && DestinationIndex.MayGrow(order.Graph);
        if (!mayGrow && (await FindRivalsAsync(order, cancellationToken)).Rivals.Length == 0)
        {
            return superseded;
        }

        if (outputs.Files is { } files)
        {
            await fabric.Store.ImportAsync(OutputManifest.Encode(files), cancellationToken);
        }

        LogEntry entry = await announce(NoteOf(outputs));
        if (await writer.WriteAsync(entry, s_writeLimit, cancellationToken) is not WriteOutcome.Applied)
        {
            throw new SwarmException(ErrorCode.JobLost, "the log did not take the announcement of its outputs")
            {
                Outage = Outage.BusyServer with { Name = "the log" },
            };
        }

        await foreach (Clash clash in FindClashesAsync(order, outputs, cancellationToken))
        {
            if (clash.IsRivalLater)
            {
                superseded.Add((clash.Output, clash.Below));
            }
            else if (clash.IsCertain)
            {
                throw clash.ToConflict();
            }
        }

        return superseded;
    }

    private async IAsyncEnumerable<Clash> FindClashesAsync(
        RunOrder order,
        OutputManifest outputs,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        (CampaignGraph graph, Rival[] rivals) = await FindRivalsAsync(order, cancellationToken);
        if (rivals.Length == 0)
        {
            yield break;
        }

        ActivitySnapshot[] states = await StatesOfAsync(order, rivals, cancellationToken);
        IReadOnlyList<OutputFile> files =
            outputs.Files ?? await fabric.ReadListAsync(outputs.Digest, cancellationToken);
        Dictionary<DataRef, Dictionary<string, Digest>> own = DestinationIndex.DestinationsOf(order.Spec)
            .ToDictionary(output => output, output => DestinationIndex.FilesOf(output, files).ToDictionary());
        foreach ((Rival rival, ActivitySnapshot state) in rivals.Zip(states))
        {
            string name = graph.Activities[rival.Activity].Name;
            (string Key, Digest Digest)[] different =
            [
                .. DestinationIndex.FilesOf(rival.Theirs, await ListAsync(state, cancellationToken))
                    .Where(file => own[rival.Own].TryGetValue(file.Key, out Digest digest) && digest != file.Digest),
            ];
            if (different.Length == 0 || ActivityOrder.Precedes(graph, name, order.Spec.Name))
            {
                continue;
            }

            bool isCertain = (rival.Own as DataRef.At)?.Place == (rival.Theirs as DataRef.At)?.Place;
            bool isLater = ActivityOrder.Precedes(graph, order.Spec.Name, name);
            foreach ((string key, Digest digest) in different)
            {
                string below = key[DestinationIndex.KeyOf(rival.Own).Length..].TrimStart('/');
                yield return new Clash(name, rival.Own, below, digest, isCertain, isLater);
            }
        }
    }

    // The destinations of other activities that overlap this one's, except those that only this agent can fill.
    private async Task<(CampaignGraph Graph, Rival[] Rivals)> FindRivalsAsync(
        RunOrder order, CancellationToken cancellationToken)
    {
        (CampaignGraph graph, IReadOnlyList<Member> members) = await reader.QueryAsync(
            (core, _) => (core.Queries.Find(order.Activity.Campaign)?.Graph ?? order.Graph, core.Queries.View.Members),
            cancellationToken);
        bool IsOnlyHere(Placement? place) => place is { Site: null } && self.Matches(place)
            && !members.Any(one => one.Agent != self.Agent && one.Capabilities.MatchesPlacement(one.Agent, place));
        return (graph,
        [
            .. DestinationIndex.DestinationsOf(order.Spec)
                .SelectMany(own => DestinationIndex.Around(graph, own)
                    .Where(other => other.Activity != order.Activity.Index)
                    .Select(other => new Rival(own, other.Activity, other.Output)))
                .GroupBy(rival => (rival.Theirs as DataRef.At)?.Place)
                .Where(place => !IsOnlyHere(place.Key)).SelectMany(place => place),
        ]);
    }

    private Task<ActivitySnapshot[]> StatesOfAsync(
        RunOrder order, Rival[] rivals, CancellationToken cancellationToken) => reader.QueryAsync(
            (core, _) => core.Queries.Find(order.Activity.Campaign) is { } campaign
                ? rivals.Select(rival => campaign.Activity(rival.Activity)).ToArray() : [],
            cancellationToken);

    // What an activity has published or is publishing.
    private async Task<IReadOnlyList<OutputFile>> ListAsync(ActivitySnapshot state, CancellationToken cancellationToken)
    {
        if (state is { State: ActivityState.Completed, Outputs.Files: { } inline })
        {
            return inline;
        }

        if (ListOf(state) is not { } list)
        {
            return [];
        }

        try
        {
            return await fabric.ReadListAsync(list, cancellationToken);
        }
        catch (SwarmException lost) when (lost.Code == ErrorCode.InputMissing)
        {
            // Its agent is gone. An attempt that replaces its attempt sees this one.
            return [];
        }
    }

    private static Digest? ListOf(ActivitySnapshot state) => state.State switch
    {
        ActivityState.StagingIn or ActivityState.Running => state.Facts.Claim,
        ActivityState.Completed => state.Outputs?.Digest,
        _ => null,
    };

    /// <summary>A destination of this activity, and one of another that overlaps it.</summary>
    private sealed record Rival(DataRef Own, int Activity, DataRef Theirs);

    /// <summary>Another file at a path, which is certainly the same place if both name the same agent or URL.</summary>
    private sealed record Clash(
        string Rival, DataRef Output, string Below, Digest Theirs, bool IsCertain, bool IsRivalLater)
    {
        internal SwarmException ToConflict() =>
            PathClaims.Conflict(Rival, RefPath.Join(Output.Redacted.TrimEnd('/'), Below));
    }
}
