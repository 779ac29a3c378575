using Swarm.Cli.Local;

namespace Swarm.Cli.Campaign;

/// <summary>
/// Starts a campaign program's runtime while the local agent starts. The campaign's own code waits until the command
/// takes the program, so it never runs without its agent.
/// </summary>
internal sealed class EarlyProgram : IAsyncDisposable
{
    private readonly CampaignLaunch _launch;
    private readonly CancellationTokenSource _ending = new();
    private readonly Task _starting;
    private (CampaignProgram Program, string Assembly)? _held;

    /// <summary>Begins to start a program, for the socket at which the local agent usually listens.</summary>
    internal EarlyProgram(CampaignLaunch launch, CommandContext context)
    {
        _launch = launch with { Agents = LocalFolder.Of(context.Locator, Environment.MachineName).UsualSocket };
        _starting = StartAsync(context);
    }

    /// <summary>The waiting program; null if it did not start, or the file or the socket has changed since.</summary>
    internal async Task<CampaignProgram?> TakeAsync(CampaignLaunch launch, CampaignBuild build)
    {
        // The caller starts the program itself after a failure, and then reports it.
        await _starting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        (CampaignProgram Program, string Assembly)? held = _held;
        _held = null;
        if (launch == _launch && held?.Assembly == build.Assembly)
        {
            return held?.Program;
        }

        held?.Program.Dispose();
        return null;
    }

    /// <summary>Ends a program that was not taken.</summary>
    public async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync();
        await _starting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _held?.Program.Dispose();
        _ending.Dispose();
    }

    private async Task StartAsync(CommandContext context)
    {
        CampaignBuild build = await context.Compiler.BuildAsync(_launch.File, _ending.Token);
        await Task.Yield();
        if (build.Assembly is { } assembly)
        {
            _held = (CampaignProgram.StartHeld(_launch, build, context), assembly);
        }
    }
}
