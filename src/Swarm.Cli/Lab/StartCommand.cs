using System.CommandLine;
using System.Globalization;
using Swarm.Agent.Configuration;
using Swarm.Cli.Agent;
using Swarm.Cli.Configuration;
using Swarm.Cli.Output;
using Swarm.Sdk;

namespace Swarm.Cli.Lab;

/// <summary><c>swarm lab start</c>: starts a swarm on this machine with simulated latencies between sites.</summary>
internal static class StartCommand
{
    private const int MaxAgents = 200;

    // The last of many agents starts while all the others are busy admitting it.
    private static readonly TimeSpan s_readyTimeout = TimeSpan.FromMinutes(5);

    // Many agents share a few cores, so disable thread pool spinning and tiered recompilation, which only pays off for
    // a lone agent after half a minute.
    private static readonly string[] s_runtimeKnobs =
        ["DOTNET_ThreadPool_UnfairSemaphoreSpinLimit", "DOTNET_TC_CallCounting"];

    /// <summary>The command's options.</summary>
    internal sealed record Options(FileInfo Sites, int? Agents, double Jitter, IReadOnlyList<string> Settings);

    internal static Command Create(CommandBinder binder)
    {
        Argument<FileInfo> sites = new("SITES.csv")
        {
            Description = "Matrix of one-way latencies in ms: a header line with the sites, then one line per site",
        };
        Option<int?> agents = new("--agents", "-n")
        {
            Description = "Number of agents, spread over the sites (default: one per site)",
            HelpName = "N",
        };
        Option<double> jitter = new("--jitter")
        {
            Description = "Jitter as a fraction of the latency (0 to 1)",
            HelpName = "FRACTION",
        };
        Option<string[]> set = new("--set")
        {
            Description = "Setting for all agents, as in 'swarm agent start'; the default plugins are "
                + "shell and noop",
            HelpName = "KEY=VALUE",
        };
        return binder.Bind(
            new Command(
                "start",
                "Start agents on this machine with the simulated latencies of a matrix; each is named after its "
                + "site, such as tokyo-1")
            {
                sites, agents, jitter, set,
            },
            parsed => new Options(
                parsed.GetRequiredValue(sites), parsed.GetValue(agents), parsed.GetValue(jitter),
                parsed.GetValue(set) ?? []),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        LabSites sites = LabSites.Read(options.Sites.FullName);
        int count = options.Agents ?? sites.Count;
        if (count is < 1 or > MaxAgents)
        {
            throw new FormatException($"A lab has 1 to {MaxAgents} agents: correct --agents {count}.");
        }

        IReadOnlyList<string> names = sites.NamesFor(count);
        LabState lab = new(context.Locator);
        string[] common =
        [
            "port=0",

            // Agents respond slowly while dozens are starting.
            "peers.introductionLimit=00:00:30",
            $"lab.latencies={options.Sites.FullName}",
            string.Create(CultureInfo.InvariantCulture, $"lab.jitter={options.Jitter}"),
            $"lab.losses={lab.Losses}",
            .. options.Settings.Any(setting => setting.StartsWith("plugins.", StringComparison.OrdinalIgnoreCase))
                ? (string[])[] : ["plugins.0=shell", "plugins.1=noop"],
            .. options.Settings,
        ];

        // Validate the settings before creating any lab state.
        ResolvedAgentConfig.Resolve(CommandLineOf([$"name={names[0]}", .. common]), context);
        lab.Create(names);
        ReduceRuntimeOverhead();
        int code = ExitCode.Interrupted;
        try
        {
            code = await StartAllAsync(names, common, context, cancellationToken);
        }
        finally
        {
            if (code != ExitCode.Done)
            {
                context.Terminal.WriteMessage("The lab did not start completely. Clean it up with 'swarm lab stop'.");
            }
        }

        if (code != ExitCode.Done)
        {
            return code;
        }

        context.Output.Write(new Report()
            .Field("agents", "agents", Cell.Of(count))
            .Field("sites", "sites", Cell.Of(Math.Min(count, sites.Count)))
            .Field("losses", "losses", lab.Losses)
            .WithQuiet(names));
        return ExitCode.Done;
    }

    // The agents inherit these variables from this process.
    private static void ReduceRuntimeOverhead()
    {
        foreach (string name in s_runtimeKnobs.Where(name => Environment.GetEnvironmentVariable(name) is null))
        {
            Environment.SetEnvironmentVariable(name, "0");
        }
    }

    // The first agent founds the swarm. The others start one per core, because more would only contend.
    private static async Task<int> StartAllAsync(
        IReadOnlyList<string> names, IReadOnlyList<string> common, CommandContext context, CancellationToken stop)
    {
        int worst = await StartAsync(names[0], common, context, stop);
        if (worst != ExitCode.Done || names.Count == 1)
        {
            return worst;
        }

        using SwarmClient founder = context.ConnectTo(names[0]);
        string[] joining =
        [
            .. common,
            $"join.0={(await founder.StatusAsync(stop)).Endpoint}",
            $"secretFile={Path.Combine(context.Locator.StateFolderOf(names[0]), "swarm.secret")}",
        ];
        await Parallel.ForEachAsync(
            names.Skip(1),
            new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount, CancellationToken = stop },
            async (name, token) =>
            {
                int code = await StartAsync(name, joining, context, token);
                worst = code == ExitCode.Done ? worst : code;
            });
        return worst;
    }

    private static AgentCommandLine CommandLineOf(IReadOnlyList<string> settings) =>
        new(null, [.. settings.Select(Setting.OfFlag)]);

    private static Task<int> StartAsync(
        string name, IReadOnlyList<string> common, CommandContext context, CancellationToken cancellationToken)
    {
        string[] settings = [$"name={name}", .. common];
        return Agent.StartCommand.RunAsync(
            new Agent.StartCommand.Options(
                CommandLineOf(settings),
                Detach: true,
                ["agent", "start", .. settings.SelectMany(setting => (string[])["--set", setting])])
            {
                ReadyTimeout = s_readyTimeout,
            },
            context.ForStep,
            cancellationToken);
    }
}
