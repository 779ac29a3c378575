using Swarm.Agent.Advising;
using Swarm.Analysis.Ai;

namespace Swarm.Cli.Insight;

/// <summary>Asks a language model to explain an analysis. Its answer is only displayed, never acted on.</summary>
internal static class AiExplainer
{
    private const int MaxAnswerLength = 8000;

    /// <summary>Sends the prompt as the only message, in one request.</summary>
    /// <returns>The answer as plain text, or why there is none.</returns>
    internal static async Task<(string? Answer, string? Problem)> AskAsync(
        AiSettings settings, string prompt, TimeProvider time, CancellationToken cancellationToken)
    {
        ChatModel model = new(settings.Endpoint, settings.Model, settings.Key, settings.Timeout, time);
        ChatAnswer answer = await model.AskAsync(null, prompt, cancellationToken);
        return answer.Text is null ? (null, new Redactor([], [], [settings.Key ?? ""]).Redact(answer.Detail))
            : ChatModel.PlainText(answer.Text, MaxAnswerLength) is { Length: > 0 } text ? (text, null)
            : (null, "the answer is empty");
    }
}
