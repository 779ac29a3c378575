using System.Reflection;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Functions.Graph;
using Swarm.Sdk.Steering.Hazards;
using Swarm.Sdk.Wire;

namespace Swarm.Sdk.Steering;

/// <summary>How an open campaign began: with its submission, or with what an earlier run has added.</summary>
/// <param name="Run">The campaign.</param>
/// <param name="Draft">Has frozen the first steps.</param>
/// <param name="Replay">The steps that the campaign had.</param>
/// <param name="Last">The number of its last append, with this run's number as a writer.</param>
internal sealed record Opening(CampaignRun Run, OpenDraft Draft, Replay Replay, CampaignAppend Last)
{
    /// <summary>Whether it takes appends. A program can also run again after its campaign has ended.</summary>
    internal bool IsOpen { get; private init; } = true;

    /// <summary>The first steps if they were not submitted, because the campaign exists; else null.</summary>
    internal FrozenCampaign? Repeated { get; private init; }

    /// <summary>The campaign as it was read; null if it is new and resumes none.</summary>
    internal RecordedProgram? Known { get; private init; }

    /// <summary>Set if the program only replays a campaign, to see whether it can continue it.</summary>
    internal Rehearsal? Rehearsal { get; private init; }

    /// <exception cref="SwarmException">The steps are invalid, or the campaign cannot be continued.</exception>
    internal static async Task<Opening> OfAsync(Campaign campaign, SwarmClient? given)
    {
        (CampaignId id, bool mayExist) = ChooseId(campaign);
        CheckNewProgram(isNew: !mayExist);
        bool isHandedOver = Handover.IsRequestedFor(campaign);
        campaign.Launch.IsLocal &= !isHandedOver;
        campaign.MapActivities = campaign.Launch.Hosted?.MapActivities
            ?? await MapWidth.ChooseAsync(campaign, given, default, id).ConfigureAwait(false);
        OpenDraft draft = new(campaign, id);
        FrozenCampaign frozen = await draft.FreezeAsync(given).ConfigureAwait(false);
        if (campaign.Launch.IsForTrigger)
        {
            frozen = await new Handover(campaign, frozen).FreezeAsync(given).ConfigureAwait(false);
        }

        if (CampaignNotice.IsPlan && campaign.Launch.Continues is not null)
        {
            return await RehearseAsync(campaign, given ?? SwarmClient.Connect(), draft, frozen).ConfigureAwait(false);
        }

        await CampaignNotice.PlanAndExitAsync(frozen, default).ConfigureAwait(false);
        SwarmClient client = given ?? SwarmClient.Connect();
        RecordedProgram? recorded = mayExist ? await ReadAsync(client, id).ConfigureAwait(false) : null;
        CheckNewProgram(isNew: mayExist && recorded is null);
        if (recorded is not null)
        {
            RequireContinuable(id, recorded, isHandedOver);
        }
        else if ((await Campaign.WithResumeAsync(frozen, client, default).ConfigureAwait(false)).Graph.Settings
            is { ResumeFrom: { } earlier, Continues: null })
        {
            ProgramClient resumed = new(client, earlier);
            RequireSetUp(campaign, earlier, await resumed.ReadPastAsync(onlyState: true).ConfigureAwait(false));
        }

        if (isHandedOver)
        {
            await new Handover(campaign, frozen).SendAsync(client, recorded).ConfigureAwait(false);
            if (recorded is { InSwarm: true, State: ProgramState.Absent })
            {
                SwarmClient.Warn(["the swarm starts the program as it was submitted; after an edit, use --continue"]);
                await client.RetryCampaignAsync(id.Text, []).ConfigureAwait(false);
            }

            CampaignNotice.ExitIfDetached();
        }

        CampaignAppend last = new(id, recorded?.Appends ?? 0, Random.Shared.NextInt64(1, long.MaxValue));
        frozen = frozen with { Writer = last.Writer, ContinuesAfter = recorded?.LastChange ?? 0 };
        IReadOnlyList<string> warnings = frozen.Warnings;
        if (recorded is null)
        {
            warnings = await Campaign.SendAsync(client, frozen, default).ConfigureAwait(false);
        }
        else
        {
            await CampaignNotice.AnnounceAsync(frozen, warnings, default).ConfigureAwait(false);
        }

        ProgramClient program = new(client, id);
        RecordedProgram? known = recorded ?? ((CampaignResume.Requested ?? frozen.Resumes) is null ? null
            : await program.PersistAsync(token => program.ReadAsync(false, token), default).ConfigureAwait(false));
        return new(new(client, id, ownsClient: given is null) { Warnings = warnings }, draft, new(id, recorded), last)
        {
            IsOpen = recorded?.State != ProgramState.Completed,
            Repeated = recorded is null ? null : frozen,
            Known = known,
        };
    }

    private static async Task<Opening> RehearseAsync(
        Campaign campaign, SwarmClient client, OpenDraft draft, FrozenCampaign first)
    {
        Rehearsal rehearsal = await Rehearsal.BeginAsync(campaign, client).ConfigureAwait(false);
        RequireSetUp(campaign, rehearsal.Past, rehearsal.Recorded);
        Console.SetOut(TextWriter.Null);
        return new(new(client, rehearsal.Past, ownsClient: false), draft, rehearsal.Replay, new(rehearsal.Past, 0, 0))
        {
            IsOpen = false,
            Repeated = first,
            Known = rehearsal.Recorded,
            Rehearsal = rehearsal,
        };
    }

    // The step that it has undone would be reused.
    private static void RequireSetUp(Campaign campaign, CampaignId id, RecordedProgram? earlier)
    {
        if (earlier?.LooseCleanUp is { Length: > 0 } step && !campaign.Launch.Pipeline.Rerun.Contains(step)
            && !CleanUpScan.HasSetUp)
        {
            step = Printable.Of(step, 200);
            throw new SwarmException(
                ErrorCode.CampaignConflict,
                $"Campaign {id} has cleaned up with '{step}', so an earlier step may be undone, such as opening a "
                + "shutter. Declare the two, so that each run has both: await using var _ = await c.SetUpAsync(open, "
                + $"() => close). If '{step}' undoes nothing, add --rerun {ShellWords.Quote(step)}.");
        }
    }

    // A campaign that has begun goes on as far as it can.
    private static void CheckNewProgram(bool isNew)
    {
        if (isNew && CampaignNotice.HasParent && Assembly.GetEntryAssembly() is { } program)
        {
            ReplayHazards.RequireNone(program);
        }
    }

    private static Task<RecordedProgram?> ReadAsync(SwarmClient client, CampaignId id)
    {
        ProgramClient program = new(client, id);
        return HostedProgram.IsRunning
            ? program.PersistAsync(token => program.ReadAsync(false, token), default)
            : program.ReadAsync(false, default);
    }

    private static (CampaignId Id, bool MayExist) ChooseId(Campaign campaign)
    {
        if (HostedProgram.IsRunning)
        {
            HostedProgram.RequireOnlyCampaign();
        }

        LaterCampaigns.Number(campaign);
        string? given = CampaignFreezer.FixedIdOf(campaign);
        if (!CampaignId.TryParse(given ?? CampaignId.New().Text, out CampaignId id))
        {
            throw new SwarmException(
                ErrorCode.CampaignInvalid,
                $"'{Printable.Of(given)}' cannot be the id of a campaign. Use 1 to 64 of a-z, 0-9, '-' and '_'.");
        }

        LaterCampaigns.Note(id);
        return (id, given is not null);
    }

    private static void RequireContinuable(CampaignId id, RecordedProgram recorded, bool isHandedOver)
    {
        // The steps show whether it is the same program. Its name may have the date.
        bool isHosted = HostedProgram.IsRunning;
        string? problem = recorded.State == ProgramState.None
                ? "belongs to another program. Use another id"
            : recorded is { InSwarm: true, State: ProgramState.Running or ProgramState.Absent }
                && !isHosted && !isHandedOver
                ? $"has its program in the swarm. Follow it with 'swarm campaign watch {id}'"
            : recorded.State is ProgramState.Failed or ProgramState.Canceled
                ? $"{(recorded.State == ProgramState.Failed ? "has failed" : "was canceled")}, and cannot be "
                    + $"continued under its id. Run the file with --continue {id} in place of --id, which keeps its "
                    + "finished steps"
            : null;
        if (problem is not null)
        {
            throw new SwarmException(ErrorCode.CampaignConflict, $"Campaign {id} {problem}.");
        }
    }
}
