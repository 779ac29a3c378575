using System.CommandLine;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Policy;

/// <summary><c>swarm policy set</c>: changes the scheduling policy of all agents.</summary>
internal static class SetCommand
{
    /// <summary>The command's options. What is null keeps its value.</summary>
    internal sealed record Options(string? Name, string? Weights, string? Objectives, string? Adviser, int? Calls);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string?> name = new("POLICY")
        {
            Description = "swarm, weighted, llm, bandit, or a baseline such as fcfs; default: the current one",
            Arity = ArgumentArity.ZeroOrOne,
        };
        name.CompletionSources.Add("swarm", "weighted", "llm", "bandit");
        Option<string?> weights = new("--weights")
        {
            Description = "For weighted: OBJECTIVE=NUMBER,... of makespan, utilisation, throughput, waiting and "
                + "fairness; the others get 0",
        };
        Option<string?> objectives = new("--objectives") { Description = "For llm: what to achieve, in plain words" };
        Option<string?> adviser = new("--adviser")
        {
            Description = "For llm: the agent that calls the model (default: the one that this command uses)",
        };
        Option<int?> calls = new("--calls-per-hour")
        {
            Description = "For llm: the most calls to the model in any hour (default: 60)",
        };
        return binder.Bind(
            new Command("set", "Change the scheduling policy of all agents; what is not named keeps its value")
            {
                name, weights, objectives, adviser, calls,
            },
            parsed => new Options(
                parsed.GetValue(name), parsed.GetValue(weights), parsed.GetValue(objectives), parsed.GetValue(adviser),
                parsed.GetValue(calls)),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        PolicyReport before = await client.Policy.ShowAsync(cancellationToken);
        PolicyReport.Settings wanted = Merge(options, before);
        PolicyReport after = await client.Policy.SetAsync(wanted, cancellationToken);
        context.Output.Write(ShowCommand.ReportOf(after, context.Form));
        if (after.Current.Name != wanted.Name)
        {
            context.Terminal.Warn([$"another request has already replaced '{wanted.Name}' by '{after.Current.Name}'"]);
        }

        if (after.Current is { Name: "llm", Adviser: var adviser } && adviser != after.Agent
            && (before.Current.Name, before.Current.Adviser) != ("llm", adviser))
        {
            context.Terminal.WriteMessage(
                $"Agent {adviser} calls the model once work waits. If 'swarm policy show' then counts no calls, check "
                + "its setting 'adviser.endpoint'.");
        }

        return ExitCode.Done;
    }

    /// <summary>The current settings with the options applied.</summary>
    /// <exception cref="FormatException">The options are invalid, or would have no effect.</exception>
    internal static PolicyReport.Settings Merge(Options options, PolicyReport before)
    {
        PolicyReport.Settings old = before.Current;
        string name = options.Name?.ToLowerInvariant() ?? old.Name;
        bool hasLlmOptions = (options.Objectives ?? options.Adviser) is not null || options.Calls is not null;
        string? problem = options is { Name: null, Weights: null } && !hasLlmOptions
                ? "Name a policy or an option, as in 'swarm policy set weighted --weights makespan=3,waiting=1'."
            : options.Weights is not null && name != "weighted"
                ? "Only the weighted policy has weights: run 'swarm policy set weighted --weights ...'."
            : hasLlmOptions && name != "llm"
                ? "Only the llm policy has --objectives, --adviser and --calls-per-hour: run 'swarm policy set llm'."
            : options.Adviser is { } adviser && !AgentId.TryParse(adviser, out _)
                ? $"'{Printable.Of(adviser, 60)}' is not an agent's name; 'swarm agent list' shows them."
            : null;
        return problem is not null ? throw new FormatException(problem) : new PolicyReport.Settings(
            name,
            options.Weights is null ? old.Weights : WeightList.Parse(options.Weights),
            options.Objectives is null ? old.Objectives : OnOneLine(options.Objectives),
            options.Adviser ?? (name == "llm" && old.Adviser.Length == 0 ? before.Agent : old.Adviser),
            options.Calls ?? old.CallsPerHour);
    }

    // The text may come from a file, with its byte order mark and line ends.
    private static string OnOneLine(string text) =>
        string.Join(' ', text.TrimStart('\uFEFF').Split(default(char[]), StringSplitOptions.RemoveEmptyEntries));
}
