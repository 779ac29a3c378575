using Swarm.Agent.Execution.Context;
using Swarm.Agent.Execution.Environments;
using Swarm.Agent.Execution.Executors;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Execution.Spawning;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Services;

/// <summary>Has a service run the one program that the plugin of a call asks for.</summary>
internal sealed class ServicePrograms(AttemptScope call, ServiceProcess service, ServiceLink link) : IAttemptPrograms
{
    private const int TailBytes = 64 << 10;

    private ServiceAnswer? _answer;

    public ProgramUsage Usage => _answer?.Usage ?? ProgramUsage.None;

    public string? StandardInputPath => null;

    public byte[]? Answer => _answer?.Value;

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
        string[] secrets =
            [.. AttemptSecrets.Of(service.Turn.Service, call.Services.Options).Values.Values.Where(one => one != "")];
        (OutputPipe output, OutputPipe error) = (PipeTo(process.OutputPath), PipeTo(process.ErrorPath));
        using CancellationTokenSource limit = new(ProcessRunner.WaitFor(process.TimeLimit), call.Services.Time);
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        ProcessEnd end = ProcessEnd.Exited;
        try
        {
            _answer = await CallAsync(process.WorkingDirectory, output, error, either.Token);
            IsLost = _answer is null;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            end = ProcessEnd.TimedOut;
        }
        finally
        {
            output.Dispose();
            error.Dispose();
        }

        int exitCode = _answer is { HasFailed: false } ? 0 : 1;
        return new ProcessResult(end, exitCode, output.Tail, error.Tail) { IsOutputCut = output.IsFileCut };

        OutputPipe PipeTo(string? log) => new(-1, log, call.Services.Options.MaxLogBytes, TailBytes)
        {
            Mask = secrets is [] ? null : new StreamMask(secrets),
        };
    }

    // After a lost connection the same process has the answer, or has not had the whole request.
    private async Task<ServiceAnswer?> CallAsync(
        string folder, OutputPipe output, OutputPipe error, CancellationToken cancellationToken)
    {
        ServiceRequest request = new(call.Order, folder, Math.Min(service.Turn.FirstOpen, call.Order.Activity.Index));
        ServiceLink? next = link;
        for (; next is not null; next = await service.OpenAsync(call.Order, cancellationToken))
        {
            using ServiceLink current = next;
            if (await current.CallAsync(request, output, error, cancellationToken) is { } answer)
            {
                return answer;
            }
        }

        return null;
    }
}
