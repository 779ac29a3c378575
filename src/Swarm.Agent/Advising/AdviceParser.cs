using System.Text.Json;
using Swarm.Agent.Wire;
using Swarm.Core.Messages;
using Swarm.Core.Queries;

namespace Swarm.Agent.Advising;

/// <summary>
/// Reads a model's answer. All that it can express is an order of the activities that it was shown; one invalid
/// decision invalidates the answer.
/// </summary>
internal static class AdviceParser
{
    private const string EndOfThoughts = "</think>";

    /// <summary>The decisions of an answer.</summary>
    /// <param name="answer">The answer. Reasoning before the object and a code fence around it are skipped.</param>
    /// <param name="queue">What the model was shown.</param>
    /// <param name="redact">Removes secrets from a reason.</param>
    /// <exception cref="FormatException">It is invalid. The message quotes nothing from it.</exception>
    internal static IReadOnlyList<Advice> Parse(string answer, QueueSnapshot queue, Func<string, string> redact)
    {
        int start = answer.IndexOf('{', Math.Max(0, answer.IndexOf(EndOfThoughts, StringComparison.Ordinal)));
        int end = answer.LastIndexOf('}');
        try
        {
            using JsonDocument json = JsonDocument.Parse(start >= 0 && end > start ? answer[start..(end + 1)] : "");
            Advice[] decisions = json.RootElement.TryGetProperty("decisions", out JsonElement list)
                ? [.. list.EnumerateArray().Select(one => Read(one, queue, redact))]
                : throw new FormatException("the answer has no decisions");
            return decisions.DistinctBy(one => one.Activity).Count() == decisions.Length
                ? decisions : throw new FormatException("the answer names an activity twice");
        }
        catch (Exception malformed) when (
            malformed is JsonException or InvalidOperationException or KeyNotFoundException or ArgumentException)
        {
            throw new FormatException("the answer is not JSON of the required form", malformed);
        }
    }

    private static Advice Read(JsonElement decision, QueueSnapshot queue, Func<string, string> redact)
    {
        JsonElement id = decision.GetProperty("id");
        if (!int.TryParse(id.ToString(), out int number) || number < 1 || number > queue.Waiting.Count)
        {
            throw new FormatException("the answer names an activity that is not waiting");
        }

        string reason = redact(ChatModel.PlainText(decision.GetProperty("reason").GetString() ?? "", int.MaxValue))
            .Replace('\n', ' ');
        return new Advice(
            queue.Waiting[number - 1].Id,
            PolicyCodec.ActionOf(decision.GetProperty("action").GetString()?.ToLowerInvariant())
                ?? throw new FormatException("the answer has an action other than start, backfill or delay"),
            reason.Length == 0 ? throw new FormatException("the answer has a decision without a reason")
            : reason.Length <= Advice.MaxReasonLength ? reason
            : $"{reason[..CutBefore(reason, Advice.MaxReasonLength - 1)]}…");
    }

    private static int CutBefore(string text, int index) => char.IsLowSurrogate(text[index]) ? index - 1 : index;
}
