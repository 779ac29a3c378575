using Swarm.Sdk;
using Swarm.Sdk.Authoring;

namespace Swarm.Cli.Campaign;

/// <summary>The first half of <c>--continue</c>: the edited program replays the past, and runs nothing.</summary>
internal static class ContinueCheck
{
    /// <returns>The options for the real run; without one, the command's exit code.</returns>
    /// <exception cref="FormatException">The program does not await its steps.</exception>
    internal static async Task<(RunCommand.Options? Next, int ExitCode)> RunAsync(
        RunCommand.Options options, CommandContext context, CancellationToken cancellationToken)
    {
        IReadOnlyList<AgentAddress> agents = context.LocateAll();
        using SwarmClient client = SwarmClient.Connect(agents);

        // The same command with --id goes on after an interruption.
        if (options.Id is { } id && (await client.OwnCampaignsAsync(id, cancellationToken)).Any(one => one.Id == id))
        {
            return (options with { Continues = null }, ExitCode.Done);
        }

        CampaignLaunch launch = RunCommand.LaunchOf(options, agents) with
        {
            Mode = CampaignNotice.PlanMode,
            Id = null,
            Resume = options.Continues,
        };
        using CampaignProgram program = await CampaignProgram.StartAsync(launch, context, cancellationToken);
        if (await program.PlanAsync(cancellationToken) is not var (notice, _))
        {
            return (null, ProgramExitReporter.WithoutCampaign(program, options.File, context));
        }

        Sdk.Steering.RehearsalReport report = notice.Rehearsal ?? throw new FormatException(
            $"'{options.File.Name}' sends all its steps at once, so it has no past to continue. Use --resume.");
        context.Terminal.WriteMessage(report.Lines);
        if (options.IsDryRun)
        {
            context.Terminal.WriteMessage("Dry run: nothing is submitted.");
            return (null, ExitCode.Done);
        }

        return (options with { Continues = report.Past, Resume = report.Latest }, ExitCode.Done);
    }
}
