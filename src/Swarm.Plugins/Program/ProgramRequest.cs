using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Swarm.Plugins.Program;

/// <summary>Builds the requests that a plugin program reads from standard input, each one line of JSON.</summary>
internal static class ProgramRequest
{
    /// <summary>The contract version. Raise it only for changes that break older programs; new fields do not.</summary>
    internal const int Contract = 1;

    // The text is never embedded in HTML, so minimal escaping keeps it easy to parse for simple programs.
    private static readonly JsonSerializerOptions s_known = new()
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <summary>The request for <c>describe</c>.</summary>
    internal static string Describe { get; } = Line(new { contract = Contract });

    /// <summary>The request for <c>check</c>, <c>run</c> and <c>attach</c>.</summary>
    internal static string ForAttempt(ActivityContext context, string? handle = null) => Line(
        new
        {
            contract = Contract,
            campaign = context.Id.Campaign.Text,
            activity = context.Spec.Name,
            attempt = context.Attempt.Number,
            handle,
            arguments = context.Arguments,
            options = context.Spec.Options,
            inputs = context.Inputs.Select(input => new { reference = input.Ref.ToString(), paths = input.Paths }),
            outputs = context.OutputPaths,
            cores = context.Spec.Resources.Cores,
            memoryBytes = context.Spec.Resources.MemoryBytes,
            gpus = context.Spec.Resources.Gpus,
        });

    /// <summary>The request for <c>cancel</c>.</summary>
    internal static string Cancel(ProgramJob job) => Line(
        new
        {
            contract = Contract,
            campaign = job.Campaign,
            activity = job.Activity,
            attempt = job.Attempt,
            handle = job.Handle,
        });

    /// <summary>Serializes a request as a line.</summary>
    internal static string Line(object request) => JsonSerializer.Serialize(request, s_known) + "\n";
}
