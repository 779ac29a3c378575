using System.CommandLine;
using Swarm.Model;
using Swarm.Sdk;
using V1 = Swarm.Protocol.V1;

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
        V1.PolicyStatus before = await ShowCommand.ReadAsync(client, cancellationToken);
        V1.PolicySettings wanted = Merge(options, before);
        V1.SetPolicyRequest request =
            new() { Settings = wanted, Order = client.Connection.ProveRequest(SignedTextOf(wanted)) };
        V1.PolicyStatus after =
            await client.Connection.CallAsync((c, r, o) => c.SetPolicyAsync(r, o), request, cancellationToken);
        context.Output.Write(ShowCommand.ReportOf(after, context.Form));
        if (after.Settings.Name != wanted.Name)
        {
            context.Terminal.Warn([$"another request has already replaced '{wanted.Name}' by '{after.Settings.Name}'"]);
        }

        if (after.Settings is { Name: "llm", Adviser: var adviser } && adviser != after.Agent
            && (before.Settings.Name, before.Settings.Adviser) != ("llm", adviser))
        {
            context.Terminal.WriteMessage(
                $"Agent {adviser} calls the model once work waits. If 'swarm policy show' then counts no calls, check "
                + "its setting 'adviser.endpoint'.");
        }

        return ExitCode.Done;
    }

    /// <summary>The current settings with the options applied.</summary>
    /// <exception cref="FormatException">The options are invalid, or would have no effect.</exception>
    internal static V1.PolicySettings Merge(Options options, V1.PolicyStatus before)
    {
        V1.PolicySettings old = before.Settings;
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
        return problem is not null ? throw new FormatException(problem) : new V1.PolicySettings
        {
            Name = name,
            Weights = { options.Weights is null ? old.Weights.AsEnumerable() : WeightList.Parse(options.Weights) },
            Objectives = options.Objectives is null ? old.Objectives : OnOneLine(options.Objectives),
            Adviser = options.Adviser ?? (name == "llm" && old.Adviser.Length == 0 ? before.Agent : old.Adviser),
            CallsPerHour = options.Calls ?? old.CallsPerHour,
        };
    }

    /// <summary>The text that the operator signs.</summary>
    internal static string SignedTextOf(V1.PolicySettings settings) =>
        $"set-policy {settings.Name} {string.Join(',', settings.Weights)} {settings.CallsPerHour} {settings.Adviser} "
        + settings.Objectives;

    // The text may come from a file, with its byte order mark and line ends.
    private static string OnOneLine(string text) =>
        string.Join(' ', text.TrimStart('\uFEFF').Split(default(char[]), StringSplitOptions.RemoveEmptyEntries));
}
