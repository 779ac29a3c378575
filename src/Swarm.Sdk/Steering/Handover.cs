using System.Reflection;
using System.Text.Json;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Functions.Code;
using Swarm.Sdk.Functions.Values;
using Swarm.Sdk.Wire;

namespace Swarm.Sdk.Steering;

/// <summary>
/// Hands a program to the swarm at its first await: one activity takes the place of its first steps, and runs it from
/// its start (docs/design/programs.md).
/// </summary>
/// <param name="campaign">The campaign.</param>
/// <param name="first">Its steps before that await.</param>
internal sealed class Handover(Campaign campaign, FrozenCampaign first)
{
    private static Assembly Entry => Assembly.GetEntryAssembly()!;

    /// <summary>Whether the command line asks for that.</summary>
    internal static bool IsRequestedFor(Campaign campaign) => CampaignNotice.IsDetached || campaign.Launch.IsForTrigger;

    /// <summary>The campaign that has only the program's activity.</summary>
    /// <param name="client">The connection; null for the default one.</param>
    /// <exception cref="SwarmException">The program cannot be sent, or its first steps exceed its bounds.</exception>
    internal async Task<FrozenCampaign> FreezeAsync(SwarmClient? client)
    {
        if (CampaignNotice.HasAnnounced)
        {
            throw new SwarmException(
                ErrorCode.CampaignInvalid,
                "The swarm can run only a program that has one campaign, and this one has dispatched another before. "
                + "Add all steps to one campaign, or leave out --detach.");
        }

        Campaign carrier = new(campaign.Name, first.Graph.Id.Text, campaign.File) { Launch = new() };
        CarriedFile[] earlier = [.. await EarlierOutputs.ResolveNamedAsync(client).ConfigureAwait(false)];
        campaign.Schemes = await SwarmSchemes.ReadAsync(campaign, client, null, default).ConfigureAwait(false);
        CodeBundle code = BundleCode();
        CodeReach reach = new(code.Graph, [Entry.EntryPoint!], []);
        ProgramMentions mentions = new(reach, campaign.Launch.Arguments);
        AddProgram(carrier, code, mentions, earlier);
        IEnumerable<string> warnings = ProgramWarnings.Of(reach, campaign.Launch.Arguments)
            .Concat(ProgramWarnings.Of(campaign.Agents, first.Graph));
        FrozenCampaign frozen = await carrier.FreezeAsync(default).ConfigureAwait(false);
        ActivitySpec program = frozen.Graph.Activities[0] with
        {
            Resources = new(MilliCores: 1),
            Steers = SignedBounds.Of(campaign, first.Graph, mentions),
        };
        SignedBounds.Require(program, first.Graph, earlier);
        CampaignGraph graph = CampaignGraph.Create(
            first.Graph.Id, campaign.Name, [program], [.. frozen.Graph.Files, .. earlier], first.Graph.Settings);
        return first with
        {
            Graph = graph,
            Bytes = CampaignBytes.Encode(graph),
            Files = frozen.Files,
            Warnings = [.. first.Warnings, .. warnings],
        };
    }

    /// <summary>Submits the program, or adds it to its open campaign.</summary>
    /// <param name="client">The connection.</param>
    /// <param name="recorded">What an earlier run has added; null if the campaign is new.</param>
    /// <exception cref="SwarmException">
    /// The swarm cannot run it or its first steps, or it takes another path.
    /// </exception>
    internal async Task SendAsync(SwarmClient client, RecordedProgram? recorded)
    {
        FrozenCampaign program = await FreezeAsync(client).ConfigureAwait(false);
        if (recorded is null)
        {
            await RequirePlacesAsync(client).ConfigureAwait(false);
            await Campaign.SendAsync(client, program, default).ConfigureAwait(false);
            return;
        }

        CampaignId id = first.Graph.Id;
        Replay replay = new(id, recorded);
        _ = replay.FindNew(first.Graph.Activities);
        IReadOnlyList<string> warnings = [];
        if (!recorded.InSwarm && recorded.State != ProgramState.Completed)
        {
            LocalFile[] files = [.. program.Files.Where(file => !replay.Files.ContainsKey(file.Carried.Path))];
            CampaignAppend append = new(id, recorded.Appends + 1, Random.Shared.NextInt64(1, long.MaxValue))
            {
                Activities = program.Graph.Activities,
                Files = [.. program.Graph.Files.Where(file => !replay.Files.ContainsKey(file.Path))],
            };
            warnings = await new ProgramClient(client, id).AppendAsync(append, files, default).ConfigureAwait(false);
        }

        await CampaignNotice.AnnounceAsync(program, [.. program.Warnings, .. warnings], default).ConfigureAwait(false);
    }

    // Otherwise the owner would learn of a wrong placement only from the program's log.
    private async Task RequirePlacesAsync(SwarmClient client)
    {
        if (!TriggerInputs.In(first.Graph).Any()
            && (await client.PlanAsync(first.Bytes, default).ConfigureAwait(false)).Problems is [_, ..] problems)
        {
            throw new SwarmException(
                ErrorCode.NobodyCanRun,
                $"No agent in the swarm can run this campaign:\n  - {string.Join("\n  - ", problems)}");
        }
    }

    private static CodeBundle BundleCode()
    {
        try
        {
            return new([Entry]);
        }
        catch (UnsendableException refused)
        {
            throw new CampaignInvalidException([new(null, refused.Message, refused.Remedy)]);
        }
    }

    private void AddProgram(Campaign carrier, CodeBundle code, ProgramMentions mentions, CarriedFile[] earlier)
    {
        Activity program = carrier.Add(new ActivityDraft(ProgramActivity.Name, FunctionCalls.Plugin)
        {
            Arguments = [FunctionCalls.Program, ProgramActivity.Flag],
        }).Lease(TimeSpan.Zero).Reads([.. ProgramFiles.Of(campaign, first, mentions)]);
        program.LeavesIn(WrittenFiles.Folder).WritesMatching("*", optional: true);
        _ = campaign.Detached.On is { } place ? program.On(place) : program;
        _ = campaign.Detached.Within is { } limit ? program.Within(limit) : program;
        new LocalZone().AddTo(program);
        program.Reads(code.Inputs);

        // With this, the program finds the files of its packages there as it does here.
        if (BuildFolder.Of(Entry) is not null && Path.ChangeExtension(Entry.Location, ".deps.json") is var packages)
        {
            program.Reads(Bundle(File.ReadAllBytes(packages), $"{ValueFiles.Code}/{Path.GetFileName(packages)}"));
        }

        LaunchRequest launch = campaign.Launch with
        {
            Sources = new Dictionary<string, string>(),
            Results = null,
            ShowsProgress = false,
            IsForTrigger = false,
            Hosted = new(
                Entry.GetName().Name!,
                Path.GetFullPath(CampaignFolder.Of(campaign.File).Resolve(".")),
                Environment.CurrentDirectory,
                Environment.GetFolderPath(Environment.SpecialFolder.UserProfile),
                Path.GetFullPath(Path.GetDirectoryName(AgentLocator.Default.StateRoot)!),
                campaign.MapActivities,
                CampaignFreezer.IsFresh,
                [.. earlier.Select(HostedLaunch.EarlierFile.Of)])
            {
                Schemes = campaign.Schemes,
            },
        };
        program.Reads(Bundle(
            JsonSerializer.SerializeToUtf8Bytes(launch, LaunchJson.Default.LaunchRequest), HostedProgram.LaunchFile));

        static Input Bundle(byte[] content, string name) =>
            new(GeneratedFiles.Write("value", append => append(content)), name);
    }
}
