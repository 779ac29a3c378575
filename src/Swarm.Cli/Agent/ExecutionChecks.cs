using Swarm.Agent.Configuration;
using Swarm.Agent.Execution;
using Swarm.Agent.Execution.Isolation;

namespace Swarm.Cli.Agent;

/// <summary>Checks that this host starts programs, sandboxes and containers, by starting one of each.</summary>
internal sealed class ExecutionChecks(ExecutionOptions options, TimeProvider time)
{
    private readonly HostTrials _trials = new(options, time);

    internal async Task<IReadOnlyList<DoctorFinding>> RunAsync(CancellationToken cancellationToken) =>
    [
        await _trials.ProgramAsync(cancellationToken) is { } why
            ? DoctorFinding.Error("programs", $"/bin/sh does not start, so no activity would: {why}")
            : DoctorFinding.Ok("programs", "/bin/sh was started"),
        await SandboxAsync(cancellationToken),
        await ContainerAsync(cancellationToken),
    ];

    private async Task<DoctorFinding> SandboxAsync(CancellationToken cancellationToken)
    {
        const string Program = "bwrap";
        string? version = await HostChecks.ProbeAsync(Program, "--version", cancellationToken);
        string? problem = version is null ? NotFound("activities that ask for a sandbox", "bubblewrap")
            : await _trials.SandboxAsync(cancellationToken) is { } why
                ? $"no sandbox starts: {why}; the host must allow user namespaces and a new /proc" : null;
        return problem is null ? DoctorFinding.Ok(Program, version!.Trim()) : DoctorFinding.Note(Program, problem);
    }

    // Check the container runtime that the agent would use, which need not be podman.
    private async Task<DoctorFinding> ContainerAsync(CancellationToken cancellationToken)
    {
        string program = options.Containers is [string named, ..] ? named
            : await ContainerChoice.OfAsync(
                new HostProcessRunner(), new Dictionary<string, string>(), cancellationToken);
        string? version = await HostChecks.ProbeAsync(program, "--version", cancellationToken);
        string? problem = version is null ? NotFound("activities in containers", Path.GetFileName(program))
            : await _trials.ContainerAsync(program, cancellationToken) is { } why
                ? $"no container starts: {why}; check execution.containers and execution.containerRun" : null;
        return problem is null ? DoctorFinding.Ok(program, version!.Trim()) : DoctorFinding.Note(program, problem);
    }

    private static string NotFound(string what, string package) =>
        $"not found, and {what} fail here; install it (Debian: apt-get install {package})";
}
