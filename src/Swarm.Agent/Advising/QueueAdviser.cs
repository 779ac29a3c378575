using Swarm.Agent.Configuration;
using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Core.State.Policy;
using Swarm.Plugins;

namespace Swarm.Agent.Advising;

/// <summary>Decides when the queue is worth another call to the model, and turns each call into a log entry.</summary>
internal sealed class QueueAdviser(AdviserOptions options, TimeProvider time)
{
    private const long RetryMicros = 5_000_000;

    private (LogEntry.QueueAdvised Entry, HashSet<ActivityId> Shown, long Micros)? _last;
    private ChatLimits _limits = new(options.MaxTokens);

    /// <summary>
    /// Whether to call: the settings have changed, the advice has failed or expired, there is work that the model has
    /// not seen, or all that it put first has started.
    /// </summary>
    internal bool IsDue(QueueSnapshot queue, long nowMicros)
    {
        if (_last is not var (entry, shown, micros) || entry.Revision != queue.Revision)
        {
            return true;
        }

        if (entry.Problem.Length > 0)
        {
            return nowMicros - micros >= RetryMicros;
        }

        HashSet<ActivityId> waiting = [.. queue.Waiting.Select(work => work.Id)];
        return nowMicros - micros >= AdviceHistory.LifetimeMicros || !waiting.IsSubsetOf(shown)
            || (waiting.Count < shown.Count
                && !entry.Decisions.Any(one => one.Action != AdviceAction.Delay && waiting.Contains(one.Activity)));
    }

    /// <summary>Calls the model once.</summary>
    /// <returns>The entry, and for a failure the details, which are for this agent's own log only.</returns>
    internal async Task<(LogEntry.QueueAdvised Entry, string Detail)> AskAsync(
        QueueSnapshot queue, long nowMicros, CancellationToken cancellationToken)
    {
        (IReadOnlyList<Advice> decisions, string problem, string detail) = ([], "", "");
        bool isCutOff = false;
        try
        {
            ChatModel model = ManagedRuntime.IsPresent
                ? new(new Uri(options.Endpoint!), options.Model!, options.ReadKey(), options.Timeout, time)
                : throw ManagedRuntime.Missing("the client of language models");
            ChatAnswer answer = await model.AskAsync(
                AdvicePrompt.InstructionsFor(queue), AdvicePrompt.StateOf(queue), AdvicePrompt.SchemaFor(queue),
                _limits, cancellationToken);
            (problem, detail, isCutOff) = (answer.Problem, answer.Detail, answer.IsCutOff);
            _limits = answer.Accepted ?? _limits;
            decisions = answer.Text is null ? [] : AdviceParser.Parse(answer.Text, queue, model.WithoutKey);
        }
        catch (FormatException invalid)
        {
            problem = detail =
                isCutOff ? "the answer was cut off; raise 'adviser.maxTokens' or the model's context" : invalid.Message;
        }
        catch (SwarmException unusable)
        {
            (problem, detail) = ("the adviser cannot read its key; see its log", unusable.Message);
        }

        LogEntry.QueueAdvised entry = new(queue.Revision, decisions, problem);
        Remember(entry, queue, nowMicros);
        return (entry, detail);
    }

    /// <summary>Notes a call, which may be a replayed one, for <see cref="IsDue"/>.</summary>
    internal void Remember(LogEntry.QueueAdvised entry, QueueSnapshot queue, long nowMicros) =>
        _last = (entry, [.. queue.Waiting.Select(work => work.Id)], nowMicros);
}
