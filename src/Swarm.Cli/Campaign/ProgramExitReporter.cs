using Swarm.Sdk;

namespace Swarm.Cli.Campaign;

/// <summary>Explains why a campaign program exited without dispatching a campaign, or without closing one.</summary>
internal static class ProgramExitReporter
{
    // How the dotnet host exits when it finds no SDK, or none that global.json accepts.
    private const int NoSdk = 145;
    private const int NoFittingSdk = 155;
    private const int SignalBase = 128;

    /// <summary>Says so if a signal has ended a program whose campaign is open, and returns the exit code.</summary>
    internal static int WithOpenCampaign(int programExitCode, FileInfo file, CommandContext context)
    {
        // Otherwise the program has printed why it stops.
        bool hasCrashed = programExitCode is ExitCode.Done or (> SignalBase and not ExitCode.Interrupted);
        context.Terminal.WriteMessage(hasCrashed ? [$"'{file.Name}' was killed or crashed ({programExitCode})."] : []);
        return hasCrashed ? ExitCode.Failed : programExitCode;
    }

    /// <summary>Prints the explanation and returns the exit code.</summary>
    internal static int WithoutCampaign(CampaignProgram program, FileInfo file, CommandContext context)
    {
        int programExitCode = program.ExitCode;
        switch (programExitCode)
        {
            case ExitCode.Done:
                context.Terminal.WriteMessage(
                    $"'{file.Name}' exited without dispatching a campaign. Call 'await campaign.DispatchAsync()', or "
                    + "await one of its steps.");
                return ExitCode.Usage;
            case ExitCode.Failed when program.SdkReason is null:
                context.Terminal.WriteMessage($"'{file.Name}' exited with 1 before it dispatched a campaign.");
                return ExitCode.Usage;
            case ExitCode.Failed:
                context.Terminal.WriteMessage(
                    $"'{file.Name}' does not compile, or exited with 1 before it dispatched a campaign; see above.");
                return ExitCode.Usage;
            case NoSdk or NoFittingSdk when program.SdkReason is { } reason:
                context.Terminal.WriteMessage(
                    $"'{file.Name}' needs the .NET SDK 11, because {reason}, and 'dotnet' found none. "
                    + "Install it; the runtime alone is not enough.");
                return ExitCode.HostUnfit;
            case > ExitCode.Interrupted:
                context.Terminal.WriteMessage(
                    $"'{file.Name}' crashed ({programExitCode}) before it dispatched a campaign; see above.");
                return ExitCode.Usage;
            default:
                // The program has printed its error and exited with the code that swarm itself would use.
                return programExitCode;
        }
    }
}
