using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

// The transitions of a campaign that is open for the appends of its program (docs/design/programs.md).
internal sealed partial class CampaignLedger
{
    /// <summary>Applies an append, whole or not at all.</summary>
    /// <param name="author">The author of the entry.</param>
    /// <param name="entry">The entry.</param>
    /// <param name="site">The name of this site.</param>
    /// <param name="applied">Receives the changes.</param>
    internal void Append(AgentId author, LogEntry.CampaignAppended entry, string site, ApplyResult applied)
    {
        CampaignAppend append = entry.Append;
        if (Find(append.Campaign) is not { Program: { IsOpen: true } program } campaign)
        {
            applied.IgnoreReason = "the campaign is not open";
            return;
        }

        applied.IgnoreReason = GetWriterProblem(campaign, author, entry)
            ?? (append.Number == program.Appends + 1 ? null : $"the campaign has {program.Appends} appends");
        int first = campaign.Activities.Length;
        if (applied.IgnoreReason is not null
            || IsRepeatedRun(campaign.Graph, campaign.Owner, append.Activities, applied)
            || !TryGrow(campaign, entry, site, applied))
        {
            return;
        }

        if (append.Writer != program.Writer || program.Stop?.DueMicros == long.MaxValue)
        {
            RestartStopClock(campaign);
        }

        (program.Appends, program.Writer, program.HeardMicros) = (append.Number, append.Writer, _micros);
        if (_protocol >= ProtocolVersion.SafeStops)
        {
            program.HasCleanUp |= append.HasCleanUp;
            program.CleanUps.UnionWith(IndexesOf(campaign, append.CleanUps));
            program.Unwanted.UnionWith(IndexesOf(campaign, [.. append.Canceled, .. append.Handled]));
            _finder.FollowAwaits(campaign, first);

            // A program that only waits makes no progress, and is still not what its hosts have died of.
            if (entry.Attempt is not null)
            {
                _losses.Forget(campaign, campaign.Graph.Program);
            }
        }

        for (int added = first; added < campaign.Activities.Length; added++)
        {
            RecordChange(campaign, added, ActivityState.Created, applied, ChangeReason.None);
        }

        // Before they can start, so that a step which is canceled at once never does.
        IEnumerable<int> unwanted =
            IndexesOf(campaign, append.Canceled).SelectMany(one => WithGenerated(campaign, one));
        Withdraw(campaign, unwanted, "its program has canceled it", applied);
        if (program.Stop is { } stop)
        {
            Withdraw(campaign, WorkOf(campaign, first), stop.Reason, applied);
        }

        for (int added = first; added < campaign.Activities.Length; added++)
        {
            if (campaign.Activities[added].State == ActivityState.Created)
            {
                AwaitParents(campaign, added, applied);
            }
        }

        // A program that seemed to survive a failure may die of it later. Its last append names all the others again.
        if (append.State == ProgramState.Failed)
        {
            program.Excused.RemoveWhere(index => campaign.Activities[index].State != ActivityState.Canceled);
        }

        Excuse(campaign, IndexesOf(campaign, append.Handled));
        if (append.Stops)
        {
            TryStop(campaign, ProgramState.Failed, append.Message, applied);
        }

        if (append.State is ProgramState.Completed or ProgramState.Failed && program.IsOpen)
        {
            CloseProgram(campaign, append.State, append.Message, applied);
        }
        else if (program.IsOpen)
        {
            program.State = append.State;
        }
    }

    /// <summary>Settles the campaigns whose program was an activity that has ended without closing them.</summary>
    internal void SettlePrograms(ApplyResult applied)
    {
        for (int i = 0; i < applied.Changes.Count; i++)
        {
            if (applied.Changes[i] is not { Activity: >= 0 } change || !change.State.IsFinal()
                || Find(change.Campaign) is not { Program: { } program, IsFinal: false } campaign)
            {
                continue;
            }

            ActivityState state = campaign.Activities[change.Activity].State;
            if (campaign.Graph.Program != change.Activity || !state.IsFinal() || !program.IsOpen)
            {
                if (program.Stop is not null && campaign.Starts.IsUsed(change.Activity))
                {
                    RestartStopClock(campaign);
                }
            }
            else if (state == ActivityState.Failed && campaign.Activities.Length > 1
                && _protocol >= ProtocolVersion.SafeStops)
            {
                // It has diverged or lost its hosts, which is no reason to end its steps.
                program.State = ProgramState.Absent;
            }
            else
            {
                ProgramState end = state == ActivityState.Completed ? ProgramState.Completed
                    : state == ActivityState.Canceled ? ProgramState.Canceled : ProgramState.Failed;
                CloseProgram(campaign, end, change.Message, applied);
            }
        }
    }

    /// <summary>
    /// Ends a step at once if the program has gone on without its result in the past that it continues.
    /// </summary>
    private bool HasEndedInPast(CampaignRecord campaign, int index, ApplyResult applied)
    {
        if (campaign.Graph.Activities[index] is not { IsForced: false } step || _finder.PastOf(campaign) is not { } past
            || StandingSteps.Find(past, step) is not { } old
            || past.Activities[old].State is not (ActivityState.Failed or ActivityState.Canceled))
        {
            return false;
        }

        campaign.Program!.Unwanted.Add(index);
        Withdraw(campaign, [index], $"it did not complete in {past.Graph.Id}, and its program went on", applied);
        return true;
    }

    // The resume goes on in its place, so no program will close it. The steps that have begun still finish.
    private void CloseResumed(CampaignRecord campaign, CampaignId resume, ApplyResult applied)
    {
        if (_protocol < ProtocolVersion.RepeatedRuns || campaign.Program is not { IsOpen: true } program
            || (campaign.Graph.Program is >= 0 and int hosted && !campaign.Activities[hosted].State.IsFinal()))
        {
            return;
        }

        program.State = ProgramState.Canceled;
        program.Failures.Clear();
        IEnumerable<int> waiting = Enumerable.Range(0, campaign.Activities.Length).Where(index =>
            campaign.Activities[index].State != ActivityState.Running && campaign.Graph.Activities[index].Hook is null);
        Withdraw(campaign, waiting, $"campaign {resume} has resumed it", applied);
        campaign.State = ActivityState.Running;
        RecordChange(campaign, -1, ActivityState.Running, applied, ChangeReason.None);
    }

    // Older agents skip these fields, and another site delegates only single activities.
    private LogEntry.CampaignSubmitted ClosedUnlessKnown(LogEntry.CampaignSubmitted submitted)
    {
        CampaignGraph graph = submitted.Graph;
        bool isKept = graph.Settings.IsOpen
            ? _protocol >= ProtocolVersion.OpenCampaigns && submitted.Owner.Site is null
            : graph.Activities.All(one => one is { Steers: null, IsUnsigned: false, Append: 0 });
        return isKept ? submitted : submitted with
        {
            Graph = CampaignGraph.Create(
                graph.Id,
                graph.Name,
                [.. graph.Activities.Select(one => one with { Steers = null, IsUnsigned = false, Append = 0 })],
                graph.Files,
                graph.Settings with { IsOpen = false }),
            HasOtherGraph = true,
        };
    }

    private static IEnumerable<int> IndexesOf(CampaignRecord campaign, IReadOnlyList<string> names) => names
        .Select(name => campaign.Graph.TryFind(name, out int index) ? index : -1)
        .Where(index => index >= 0 && index != campaign.Graph.Program);

    // A step that was skipped shows the program the failure above it. The other calls of a failed map may still run.
    private static void Excuse(CampaignRecord campaign, IEnumerable<int> seen)
    {
        Stack<int> open = new(seen.Where(index => campaign.Activities[index].State != ActivityState.Completed));
        while (open.TryPop(out int index))
        {
            if (campaign.Program!.Excused.Add(index) && campaign.Activities[index].State == ActivityState.Skipped)
            {
                Array.ForEach(
                    Array.FindAll(
                        campaign.Graph.Parents(index).ToArray(),
                        parent => MissingInputs.IsUnsuccessful(campaign.Activities[parent].State)),
                    open.Push);
            }
        }
    }

    private static List<int> WithGenerated(CampaignRecord campaign, int index)
    {
        (CampaignGraph graph, List<int> all) = (campaign.Graph, [index]);
        for (int i = 0; i < all.Count; i++)
        {
            string name = graph.Activities[all[i]].Name;
            all.AddRange(graph.Children(all[i]).ToArray().Where(child => graph.Activities[child].GeneratedBy == name));
        }

        return all;
    }

    // An operator may stop another user's work, but not add to it in that user's name.
    private string? GetWriterProblem(CampaignRecord campaign, AgentId author, LogEntry.CampaignAppended entry) =>
        entry.Attempt is { } attempt ? GetHostProblem(campaign, author, attempt)
        : campaign.Graph.Program >= 0 ? "the swarm runs the campaign's program"
        : entry.Requester != Requester.Local && entry.Requester.User.Name != campaign.Owner.Name
            ? "only the owner of a campaign may add to it"
        : CampaignPermissions.GetRefusalReason(entry.Requester.User, campaign.Owner, "add to it");

    private string? GetHostProblem(CampaignRecord campaign, AgentId author, Attempt attempt) =>
        campaign.Graph.Program is >= 0 and int hosted && campaign.Activities[hosted].Holder is var holder
        && holder.Agent == author && IsOpen(IdOf(campaign, hosted), attempt, holder, out _)
            ? null : "its author does not run the campaign's program";

    // A program that fails by itself closes its campaign first.
    private static bool IsKilledProgram(CampaignRecord campaign, int index, ErrorCode code) =>
        index == campaign.Graph.Program && campaign.IsOpen && code == ErrorCode.Signal;

    private bool TryGrow(CampaignRecord campaign, LogEntry.CampaignAppended entry, string site, ApplyResult applied)
    {
        CampaignAppend append = entry.Append;
        if (append is { Activities.Count: 0, Files.Count: 0 })
        {
            return true;
        }

        long sizeBytes = entry.SizeBytes + Appender.SizeOfFiring(campaign.Graph, append);
        if (campaign.Program!.SizeBytes + sizeBytes > Appender.MaxBytes)
        {
            applied.IgnoreReason =
                $"the steps of an open campaign may have {Appender.MaxBytes >> 20} MiB; {Appender.LimitRemedy}";
            return false;
        }

        try
        {
            campaign.Grow(Appender.Grow(campaign.Graph, SiteReferences.SeenFrom(site, append), entry.Attempt is null));
        }
        catch (Exception bad) when (bad is CampaignInvalidException or FormatException)
        {
            applied.IgnoreReason = bad is CampaignInvalidException invalid ? $"{invalid.Problems[0]}" : bad.Message;
            return false;
        }

        campaign.Program.SizeBytes += sizeBytes;
        applied.Grown.Add(campaign);
        if (entry.Attempt is not null && append.Activities.Count > 0)
        {
            // A program that makes progress may outlast any number of hosts.
            campaign.Activities[campaign.Graph.Program].Releases = 0;
            _losses.Forget(campaign, campaign.Graph.Program);
        }

        return true;
    }

    private void Withdraw(CampaignRecord campaign, IEnumerable<int> unwanted, string why, ApplyResult applied)
    {
        SortedSet<int> chosen = [.. unwanted.Where(index => !campaign.Activities[index].State.IsFinal())];
        CancelEach(campaign, chosen, why, applied);
        campaign.Program!.Excused.UnionWith(chosen);
    }

    private void CloseProgram(CampaignRecord campaign, ProgramState end, string message, ApplyResult applied)
    {
        ProgramRecord program = campaign.Program!;
        (program.State, message) = (program.Stop?.End ?? end, program.Stop?.Reason ?? message);
        (campaign.RootCause, campaign.RootCauseMessage) = program.Failures
            .Where(one => program.Stop is null && !program.Excused.Contains(one.Key))
            .Select(one => (one.Key, one.Value))
            .FirstOrDefault((-1, program.State == ProgramState.Failed ? $"its program has failed: {message}"
                : program.Stop is null ? "" : $"it was stopped: {message}"));
        program.Failures.Clear();
        if (program.State != ProgramState.Completed)
        {
            Withdraw(campaign, WorkOf(campaign, from: 0), "its program has not completed", applied);
        }

        // The hooks of the campaign are settled at each of its changes.
        campaign.State = ActivityState.Running;
        RecordChange(campaign, -1, ActivityState.Running, applied, ChangeReason.None);
    }
}
