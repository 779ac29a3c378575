using System.CommandLine;
using Swarm.Analysis.Ai;
using Swarm.Analysis.Client;
using Swarm.Analysis.Findings;
using Swarm.Analysis.Traces;
using Swarm.Cli.Campaign;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Insight;

/// <summary><c>swarm campaign analyze</c>: the root causes of a campaign's failures and delays.</summary>
internal static class AnalyzeCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(string Campaign, bool UsesAi, bool ShowsPrompt, string? Endpoint, string? Model);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string> campaign = CampaignArgument.OrLast();
        Option<bool> ai = new("--ai") { Description = "Add a language model's explanation of the redacted findings" };
        Option<bool> prompt = new("--show-prompt") { Description = "Print what --ai would send, and send nothing" };
        Option<string?> endpoint = new("--ai-endpoint")
        {
            Description = $"Base URL of an OpenAI-compatible API (default: ${AiSettings.EndpointVariable}); its key is "
                + $"read from ${AiSettings.KeyVariable} or the file in ${AiSettings.KeyFileVariable}",
            HelpName = "URL",
        };
        Option<string?> model = new("--ai-model")
        {
            Description = $"The model to ask (default: ${AiSettings.ModelVariable})",
            HelpName = "NAME",
        };
        return binder.Bind(
            new Command("analyze", "Explain why a campaign failed, stalls or is slow, and what to do next")
            {
                campaign, ai, prompt, endpoint, model,
            },
            parsed => new Options(
                parsed.GetRequiredValue(campaign), parsed.GetValue(ai), parsed.GetValue(prompt),
                parsed.GetValue(endpoint), parsed.GetValue(model)),
            BrokenPipeGuard.Wrap<Options>(RunAsync));
    }

    /// <summary>Analyzes a campaign that has been read, and prints the result.</summary>
    internal static async Task<int> ReportAsync(
        Options options, CampaignTrace trace, AnalysisContext facts, CommandContext context,
        CancellationToken cancellationToken)
    {
        CampaignAnalysis analysis = CampaignAnalyzer.Analyze(trace, facts with { AgentFlag = context.AgentFlag });
        if (options.ShowsPrompt)
        {
            string prompt = PromptOf(analysis, trace, context);
            if (context.Form == OutputForm.Json)
            {
                context.Output.Write(new Report().Field("prompt", "prompt", prompt));
            }
            else
            {
                await context.Terminal.Output.WriteAsync(prompt, cancellationToken);
            }

            return ExitCode.Done;
        }

        // The analysis is shown before the model is asked, which can take minutes.
        AnalysisOutput output = new(trace, analysis);
        if (context.Form == OutputForm.Table)
        {
            output.WriteText(context.Terminal);
        }
        else if (context.Form == OutputForm.Quiet)
        {
            context.Output.Write(new Report().WithQuiet(analysis.Findings.Select(finding => finding.Rule)));
            return ExitCode.Done;
        }

        (AiResult? ai, int exitCode) = options.UsesAi
            ? await AskAsync(options, analysis, trace, context, cancellationToken) : (null, ExitCode.Done);
        if (context.Form == OutputForm.Json)
        {
            output.WriteJson(context.Terminal.Output, ai);
        }
        else if (ai?.Explanation is { } explanation)
        {
            context.Terminal.Output.WriteLine();
            context.Output.Write(new Report().Lines(
                "", $"Explanation by the model '{Printable.Of(ai.Model)}' (it may be wrong)", explanation.Split('\n')));
        }

        return exitCode;
    }

    private static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        if (!options.UsesAi && !options.ShowsPrompt && (options.Endpoint ?? options.Model) is not null)
        {
            throw new FormatException("--ai-endpoint and --ai-model have no effect without --ai.");
        }

        using SwarmClient client = context.Connect();
        CampaignTrace trace = await client.ReadTraceAsync(options.Campaign, cancellationToken);
        AnalysisContext facts = await client.ReadAnalysisContextAsync(trace, cancellationToken);
        return await ReportAsync(options, trace, facts, context, cancellationToken);
    }

    private static async Task<(AiResult, int ExitCode)> AskAsync(
        Options options, CampaignAnalysis analysis, CampaignTrace trace, CommandContext context,
        CancellationToken cancellationToken)
    {
        AiSettings settings;
        try
        {
            settings = AiSettings.Read(options.Endpoint, options.Model, context.Variable);
        }
        catch (FormatException invalid)
        {
            context.Terminal.WriteMessage($"swarm: {invalid.Message}");
            return (new AiResult(null, null, invalid.Message), ExitCode.Usage);
        }

        (string? answer, string? problem) = await AiExplainer.AskAsync(
            settings, PromptOf(analysis, trace, context), context.Time, cancellationToken);
        if (problem is not null)
        {
            context.Terminal.Warn(
                [$"the model at {settings.Endpoint.Authority} gave no explanation: {problem.TrimEnd('.')}"]);
        }

        return (new AiResult(settings.Model, answer, problem), ExitCode.Done);
    }

    private static string PromptOf(CampaignAnalysis analysis, CampaignTrace trace, CommandContext context) =>
        ExplanationPrompt.Of(
            analysis,
            new Redactor(
                [trace.Owner, Environment.UserName, context.Variable("USER") ?? ""],
                [context.Variable("HOME") ?? ""],
                [AiSettings.ReadKey(context.Variable) ?? ""]));

    private sealed record AiResult(string? Model, string? Explanation, string? Error);
}
