using System.Collections;
using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Environments;
using Swarm.Model;
using Swarm.Plugins;

namespace Swarm.Cli.Agent;

/// <summary>Checks the site's optional features: its batch system and its workflow tools.</summary>
internal sealed class SiteChecks(ResolvedAgentConfig config, CommandContext context)
{
    private const string Batch = "batch system";

    /// <summary>Checks the plugins that an agent would offer.</summary>
    internal async Task<IReadOnlyList<DoctorFinding>> RunAsync(CancellationToken cancellationToken)
    {
        AgentOptions options = AgentHost.OptionsOf(config.Settings.Configuration);
        List<string> noBatch = [];
        (IReadOnlyList<IActivityPlugin> plugins, List<DoctorFinding> findings) = PluginsOf(options.Plugins);
        foreach (IActivityPlugin plugin in ProviderPlugin.AddTo(plugins, options.Execution))
        {
            PluginReport report = await ProbeAsync(plugin, cancellationToken);
            string what = string.Join("; ", [report.Version, .. report.Findings, .. report.Offers]).Trim(' ', ';');
            if (plugin is IPilotHost && !report.IsUsable)
            {
                noBatch.Add($"{plugin.Name}: {what}");
            }
            else
            {
                // A batch system that is installed but not responding gets a note.
                bool isHealthy = report.IsUsable && (plugin is not IPilotHost || report.Findings.Count == 0);
                string kind = plugin switch
                {
                    IPilotHost => Batch,
                    ProviderPlugin => "environments by",
                    _ => "activities by",
                };
                string check = $"{kind} {plugin.Name}";
                findings.Add(isHealthy ? DoctorFinding.Ok(check, what) : DoctorFinding.Note(check, what));
            }
        }

        if (noBatch.Count > 0 && !findings.Any(one => one.Check.StartsWith(Batch, StringComparison.Ordinal)))
        {
            // An agent that is configured for batch jobs alone would run nothing.
            string what = $"none is available ({string.Join("; ", noBatch)})";
            findings.Add(plugins.All(one => one is IPilotHost || one.Name == "transfer")
                ? DoctorFinding.Error(Batch, what) : DoctorFinding.Note(Batch, what));
        }

        return findings;
    }

    // An agent refuses to start if any plugin name is invalid. Load them one by one to report each.
    private static (IReadOnlyList<IActivityPlugin> Plugins, List<DoctorFinding> Wrong) PluginsOf(
        IReadOnlyList<string> wanted)
    {
        List<IActivityPlugin> plugins = [];
        List<DoctorFinding> wrong = [];
        IEnumerable<IReadOnlyList<string>> parts =
            wanted.Count == 0 ? new[] { wanted } : wanted.Select(word => new[] { word });
        foreach (IReadOnlyList<string> some in parts)
        {
            try
            {
                // Every list includes 'expand', which would otherwise be checked once for each word.
                plugins.AddRange(OfferedPlugins.Of(some)
                    .Where(one => one.Name != Expansion.Plugin || some is [] or ["built-in" or "expand"]));
            }
            catch (SwarmException unfit)
            {
                wrong.Add(DoctorFinding.Error($"activities by {Printable.Of(some[0], 60)}", unfit.Message));
            }
        }

        return (plugins, wrong);
    }

    // Plugins get a temporary folder, because the agent may be running or may not exist yet.
    private async Task<PluginReport> ProbeAsync(IActivityPlugin plugin, CancellationToken cancellationToken)
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory("swarm-doctor-");
        try
        {
            plugin.Begin(new PluginSite
            {
                Agent = AgentId.Parse(config.Name),
                Folder = folder.FullName,
                Environment = Environment.GetEnvironmentVariables().Cast<DictionaryEntry>()
                    .ToDictionary(pair => (string)pair.Key, pair => pair.Value as string ?? ""),
                Processes = new HostProcessRunner(),
                Time = context.Time,
            });
            PluginReport report = await plugin.ReportAsync(cancellationToken);
            if (plugin is IAsyncDisposable open)
            {
                await open.DisposeAsync();
            }

            return report;
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            // A site's plugin may throw anything.
            return new PluginReport(
                false, "", [$"it failed: {failure.GetType().Name}: {Printable.Of(failure.Message, 300)}"]);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
