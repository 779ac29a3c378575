using System.CommandLine;
using Swarm.Cli.Pegasus;
using Swarm.Plugins;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Formats;
using Swarm.Sdk.Views;
using Swarm.Sdk.Wire;

namespace Swarm.Cli.Campaign;

/// <summary>
/// <c>swarm campaign plan</c>: checks a campaign and shows its order, without running anything. With an agent it also
/// shows candidate agents and the bytes to move.
/// </summary>
internal static class PlanCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(FileInfo File, WfFormatOptions Replay, IReadOnlyList<string> Arguments)
    {
        /// <summary>How a Pegasus workflow is imported.</summary>
        internal PegasusImport Pegasus { get; init; } = new();

        /// <summary>The campaign that it would resume; null for none.</summary>
        internal string? Resume { get; init; }

        /// <summary>Whether result reuse is disabled.</summary>
        internal bool NoReuse { get; init; }

        /// <summary>The folder that would get the results; null for none.</summary>
        internal string? Results { get; init; }

        /// <summary>Warnings about the command line.</summary>
        internal IReadOnlyList<string> Warnings { get; init; } = [];
    }

    internal static Command Create(CommandBinder binder)
    {
        Argument<FileInfo> file = WorkflowFileImporter.CreateArgument();
        ReplayOptions replay = new();
        PegasusFlags pegasus = new();
        Argument<string[]> arguments = ProgramArguments.Create();
        return binder.Bind(
            pegasus.AddTo(PipelineFlags.AddTo(new Command(
                "plan", "Check a campaign and show what it would do, without running it; needs no agent")
            {
                file, replay.TimeScale, replay.SizeScale, replay.IgnoreNeeds, arguments,
            })),
            parsed =>
            {
                FileInfo named = parsed.GetRequiredValue(file);
                IReadOnlyList<string> warnings = ProgramArguments.NearMisses(parsed, arguments, named);
                return new Options(
                    CampaignLaunch.Checked(named, id: null), replay.Read(parsed), parsed.GetValue(arguments) ?? [])
                {
                    Pegasus = pegasus.Read(parsed, named, parsed.GetValue(arguments) ?? []),
                    Warnings = warnings,
                };
            },
            RunAsync,
            options => options.File);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        context.Terminal.WriteMessage(options.Warnings);

        // A test of the graph must not depend on which agents happen to run.
        string graphFile = context.Variable(CampaignFile.GraphVariable) ?? "";
        IReadOnlyList<AgentAddress> agents = graphFile.Length == 0 && context.HasAgent ? context.LocateAll() : [];
        if (ManagedRuntime.IsPresent && WorkflowFileImporter.IsDocument(options.File))
        {
            FrozenCampaign frozen = await WorkflowFileImporter.ReadAsync(
                options.File, options.Replay, options.Pegasus, context, cancellationToken);
            return await WriteAsync(frozen, options.Resume, agents, context, cancellationToken);
        }

        CampaignLaunch launch =
            CampaignLaunch.Of(options.File, CampaignNotice.PlanMode, null, options.Arguments, agents) with
            {
                NoReuse = options.NoReuse,
                Resume = options.Resume,
                Results = options.Results,
                ReadsInPlace = true,
            };
        using CampaignProgram program = await CampaignProgram.StartAsync(launch, context, cancellationToken);
        (CampaignNotice Notice, byte[] Campaign)? received = await program.PlanAsync(cancellationToken);
        context.Terminal.Warn(received?.Notice.Warnings ?? []);
        if (received is not var (notice, bytes))
        {
            return program.ExitCode == ExitCode.Done && options.Arguments is ["--help"]
                ? ExitCode.Done : ProgramExitReporter.WithoutCampaign(program, options.File, context);
        }

        if (graphFile.Length > 0)
        {
            await File.WriteAllBytesAsync(graphFile, bytes, cancellationToken);
        }

        FrozenCampaign planned = new(CampaignBytes.Decode(bytes), bytes, []);
        string? resumes = options.NoReuse ? null : options.Resume ?? notice.Resumes;
        int code = await WriteAsync(planned, resumes, agents, context, cancellationToken);
        context.Terminal.WriteMessage(planned.Graph.Settings.IsOpen
            ? ["These are the steps up to the program's first wait. It adds the others as it runs."] : []);
        return code;
    }

    private static async Task<int> WriteAsync(
        FrozenCampaign campaign,
        string? resumes,
        IReadOnlyList<AgentAddress> agents,
        CommandContext context,
        CancellationToken cancellationToken)
    {
        if (agents.Count == 0)
        {
            context.Output.Write(PlanReports.WithoutAgent(campaign.Graph));
            context.Terminal.WriteMessage(
                "The campaign is valid. No agent runs on this machine, so placement, plugins and resources were not "
                + $"checked{(resumes is null ? "" : ", nor what would be reused")}; add --local or --agent for that.");
            return ExitCode.Done;
        }

        using SwarmClient client = SwarmClient.Connect(agents);
        if (resumes is not null)
        {
            campaign = await CampaignResume.ApplyAsync(
                campaign with { Warnings = [] }, resumes, client, cancellationToken);
            context.Terminal.Warn(campaign.Warnings);
        }

        CampaignPlan plan = await client.PlanAsync(campaign.Bytes, cancellationToken);
        context.Output.Write(PlanReports.Of(campaign.Graph.Name, plan));
        return plan.Problems.Count == 0 ? ExitCode.Done : ExitCode.NotFound;
    }
}
