using Swarm.Agent.Execution.Context;
using Swarm.Agent.Execution.Environments;
using Swarm.Agent.Execution.Executors;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Execution.Spawning;
using Swarm.Core.Messages;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Services;

/// <summary>Has a service run the one program that the plugin of a call asks for.</summary>
/// <param name="service">The attempt of the service, whose secrets the call may print.</param>
internal sealed class ServicePrograms(AttemptScope call, RunOrder service, ServiceLink link) : IAttemptPrograms
{
    private const int TailBytes = 64 << 10;

    public ProgramUsage Usage => ProgramUsage.None;

    public string? StandardInputPath => null;

    public byte[]? Answer { get; private set; }

    /// <summary>Whether the service's process has ended during the call.</summary>
    internal bool IsLost { get; private set; }

    public ValueTask<PluginOutcome?> EncloseAsync(
        IReadOnlyList<StagedInput> inputs, CancellationToken cancellationToken) => default;

    public PluginOutcome Explain(PluginOutcome outcome) => outcome;

    public string TakeWarning() => "";

    public ValueTask DisposeAsync()
    {
        link.Dispose();
        return default;
    }

    public async ValueTask<ProcessResult> RunAsync(ProcessSpec process, CancellationToken cancellationToken)
    {
        string[] secrets = [.. AttemptSecrets.Of(service, call.Services.Options).Values.Values.Where(one => one != "")];
        (OutputPipe output, OutputPipe error) = (PipeTo(process.OutputPath), PipeTo(process.ErrorPath));
        using CancellationTokenSource limit = new(ProcessRunner.WaitFor(process.TimeLimit), call.Services.Time);
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        (ProcessEnd end, int exitCode) = (ProcessEnd.Exited, 1);
        try
        {
            var result = await link.CallAsync(new(call.Order, process.WorkingDirectory), output, error, either.Token);
            (IsLost, exitCode, Answer) = (result is null, result?.ExitCode ?? 1, result?.Answer);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // Nothing else can interrupt a method.
            link.Kill();
            end = ProcessEnd.TimedOut;
        }
        finally
        {
            output.Dispose();
            error.Dispose();
        }

        return new ProcessResult(end, exitCode, output.Tail, error.Tail) { IsOutputCut = output.IsFileCut };

        OutputPipe PipeTo(string? log) => new(-1, log, call.Services.Options.MaxLogBytes, TailBytes)
        {
            Mask = secrets is [] ? null : new StreamMask(secrets),
        };
    }
}
