using System.ComponentModel;
using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Serialization;
using Swarm.Agent.Platform;
using Swarm.Core.Messages;
using Swarm.Model.Scheduling;

namespace Swarm.Agent.Advising;

/// <summary>
/// The child process that runs a custom policy. Every question gets an answer: once the process has ended or was late,
/// it is the one that leaves the decision to the default policy.
/// </summary>
internal sealed class PolicyProcess : IDisposable
{
    private static readonly TimeSpan s_startLimit = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_tick = TimeSpan.FromMilliseconds(100);

    private readonly Process _process;
    private readonly TimeSpan _timeout;
    private readonly Action<PolicyCalls> _report;
    private readonly ITimer _watchdog;
    private readonly Lock _gate = new();
    private (TimeSpan Limit, int Ticks)? _wait;
    private string? _failure;
    private bool _hasGreeted;

    /// <summary>Starts the process.</summary>
    /// <param name="timeout">How long an answer may take.</param>
    /// <param name="report">Receives the outcome of each question.</param>
    /// <exception cref="SwarmException">The command cannot be started.</exception>
    internal PolicyProcess(
        IReadOnlyList<string> command, TimeSpan timeout, Action<PolicyCalls> report, TimeProvider time)
    {
        (_timeout, _report) = (timeout, report);
        try
        {
            _process = HostProgram.Start(new ProcessStartInfo(command[0], command.Skip(1))
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                Environment =
                {
                    // A policy that allocates without end gets an exception at a quarter of the memory.
                    ["DOTNET_GCHeapHardLimitPercent"] = "19",

                    // A killed process would leave its diagnostic sockets behind.
                    ["DOTNET_EnableDiagnostics"] = "0",
                },
            });
        }
        catch (Win32Exception refused)
        {
            throw new SwarmException(
                ErrorCode.CannotStart, $"The policy does not start ({refused.Message}). Check 'lab.policyCommand'.");
        }

        _watchdog = time.CreateTimer(_ => OnTick(), null, s_tick, s_tick);
    }

    /// <summary>Blocks until the answer or the timeout. Only one thread may ask at a time.</summary>
    /// <param name="asker">Identifies the instance of the policy.</param>
    internal AgentInput.PolicyAnswered Ask(string asker, Effect.AskPolicy question, CancellationToken cancellationToken)
    {
        using CancellationTokenRegistration link = cancellationToken.Register(() => Stop("it was canceled"));
        if (!_hasGreeted && Exchange(null, s_startLimit).Cause is { Length: > 0 } unusable)
        {
            Stop(unusable);
        }

        _hasGreeted = true;
        PolicyReply reply = Exchange(new PolicyRequest(asker, question.Jobs, question.Offers), _timeout);
        cancellationToken.ThrowIfCancellationRequested();
        int jobs = question.Jobs.Count;
        PolicyChoice[] choices = question.Offers.ElementAtOrDefault(reply.Choice ?? -1) is { } offer
            ? [.. question.Jobs.Select(job => new PolicyChoice(job.Campaign, job.Name, job.Attempt, offer.Agent))] : [];
        _report(question.Offers.Count > 0
            ? new(nameof(IPolicy.Choose), 1, reply.Choice is null ? 1 : 0, reply.Cause) { Choices = choices }
            : new(nameof(IPolicy.Priority), jobs, jobs - reply.Priorities.Count(one => one is not null), reply.Cause));
        return new([.. reply.Priorities.Select(one => one ?? double.NaN)], reply.Choice ?? -1);
    }

    public void Dispose()
    {
        _watchdog.Dispose();
        Stop("it was stopped");
        _process.WaitForExit(s_startLimit);
        _process.StandardInput.BaseStream.Dispose();
        _process.StandardOutput.Dispose();
        _process.Dispose();
    }

    private PolicyReply Exchange(PolicyRequest? request, TimeSpan limit)
    {
        lock (_gate)
        {
            if (_failure is not null)
            {
                return PolicyReply.Failed(_failure);
            }

            _wait = (limit, 0);
        }

        try
        {
            if (request is not null)
            {
                _process.StandardInput.BaseStream.Write(
                    [.. JsonSerializer.SerializeToUtf8Bytes(request, PolicyJson.Default.PolicyRequest), (byte)'\n']);
            }

            string line = _process.StandardOutput.ReadLine() ?? throw new EndOfStreamException();
            return JsonSerializer.Deserialize(line, PolicyJson.Default.PolicyReply) ?? throw new JsonException();
        }
        catch (Exception broken) when (broken is IOException or JsonException)
        {
            return PolicyReply.Failed(Stop(broken is JsonException
                ? "it wrote to the raw standard output, and was stopped; print with Console.WriteLine"
                : "its process ended; look for a stack overflow or a call of Environment.Exit"));
        }
        finally
        {
            lock (_gate)
            {
                _wait = null;
            }
        }
    }

    // Ticks are counted instead of time, so that a pause of this process does not count against the policy.
    private void OnTick()
    {
        lock (_gate)
        {
            if (_wait is not var (limit, ticks))
            {
                return;
            }

            _wait = (limit, ticks + 1);
            if (ticks * s_tick >= limit)
            {
                Stop(FormattableString.Invariant($"it gave no answer within {limit.TotalSeconds} s, and was stopped; ")
                    + "look for an endless loop, or raise 'policyTimeout'");
            }
        }
    }

    // Returns the first cause.
    private string Stop(string cause)
    {
        lock (_gate)
        {
            if (_failure is null)
            {
                _failure = cause;
                _process.Kill(entireProcessTree: true);
            }

            return _failure;
        }
    }
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Strict)]
[JsonSerializable(typeof(PolicyRequest))]
[JsonSerializable(typeof(PolicyReply))]
[JsonSerializable(typeof(PolicyCalls))]
internal sealed partial class PolicyJson : JsonSerializerContext;
