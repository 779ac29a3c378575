using System.CommandLine;
using Swarm.Cli.Pegasus;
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

        /// <summary>Warnings about the command line.</summary>
        internal IReadOnlyList<string> Warnings { get; init; } = [];
    }

    internal static Command Create(CommandBinder binder)
    {
        Argument<FileInfo> file = new("FILE") { Description = WorkflowFileImporter.ArgumentDescription };
        ReplayOptions replay = new();
        PegasusFlags pegasus = new();
        Argument<string[]> arguments = ProgramArguments.Create();
        return binder.Bind(
            pegasus.AddTo(new Command(
                "plan", "Check a campaign and show what it would do, without running it; needs no agent")
            {
                file, replay.TimeScale, replay.SizeScale, replay.IgnoreNeeds, arguments,
            }),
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
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        context.Terminal.WriteMessage(options.Warnings);
        IReadOnlyList<AgentAddress> agents = context.HasAgent ? context.LocateAll() : [];
        if (WorkflowFileImporter.IsDocument(options.File))
        {
            FrozenCampaign frozen = await WorkflowFileImporter.ReadAsync(
                options.File, options.Replay, options.Pegasus, context, cancellationToken);
            return await WriteAsync(frozen.Graph.Name, frozen.Bytes, agents, context, cancellationToken);
        }

        CampaignLaunch launch =
            CampaignLaunch.Of(options.File, CampaignNotice.PlanMode, null, options.Arguments, agents);
        using CampaignProgram program = CampaignProgram.Start(launch, context);
        Task pump = program.PumpAsync(cancellationToken);
        (CampaignNotice Notice, byte[] Campaign)? received = await program.NextAsync(cancellationToken);
        await program.WaitAsync(cancellationToken);
        await pump;
        context.Terminal.Warn(received?.Notice.Warnings ?? []);
        return received is { } found
            ? await WriteAsync(found.Notice.Name, found.Campaign, agents, context, cancellationToken)
            : ProgramExitReporter.WithoutCampaign(program.ExitCode, options.File, context);
    }

    private static async Task<int> WriteAsync(
        string name,
        ReadOnlyMemory<byte> campaign,
        IReadOnlyList<AgentAddress> agents,
        CommandContext context,
        CancellationToken cancellationToken)
    {
        if (agents.Count == 0)
        {
            context.Output.Write(PlanReports.WithoutAgent(CampaignBytes.Decode(campaign)));
            context.Terminal.WriteMessage(
                "The campaign is valid. No agent runs on this machine, so placement, plugins and resources were not "
                + "checked; add --local or --agent for that.");
            return ExitCode.Done;
        }

        using SwarmClient client = SwarmClient.Connect(agents);
        CampaignPlan plan = await client.PlanAsync(campaign, cancellationToken);
        context.Output.Write(PlanReports.Of(name, plan));
        return plan.Problems.Count == 0 ? ExitCode.Done : ExitCode.NotFound;
    }
}
