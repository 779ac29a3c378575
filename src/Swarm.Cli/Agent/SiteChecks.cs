using System.Collections;
using Swarm.Agent;
using Swarm.Agent.Identity;
using Swarm.Model;
using Swarm.Plugins;

namespace Swarm.Cli.Agent;

/// <summary>Checks the site's optional features: its batch system, its workflow tools and pilot support.</summary>
internal sealed class SiteChecks(AgentPlace place, CommandContext context)
{
    private const string Batch = "batch system";

    /// <summary>Checks the plugins that an agent would offer.</summary>
    internal async Task<IReadOnlyList<Finding>> RunAsync(CancellationToken cancellationToken)
    {
        AgentOptions options = AgentHost.OptionsOf(place.Settings.Configuration);
        List<string> noBatch = [];
        (IReadOnlyList<IActivityPlugin> plugins, List<Finding> findings) = PluginsOf(options.Plugins);
        foreach (IActivityPlugin plugin in plugins)
        {
            PluginReport report = await AskAsync(plugin, cancellationToken);
            string what = string.Join("; ", [report.Version, .. report.Findings, .. report.Offers]).Trim(' ', ';');
            if (plugin is IPilotHost && !report.IsUsable)
            {
                noBatch.Add($"{plugin.Name}: {what}");
            }
            else
            {
                // A batch system that is installed but not responding gets a note.
                bool isWell = report.IsUsable && (plugin is not IPilotHost || report.Findings.Count == 0);
                string check = $"{(plugin is IPilotHost ? Batch : "plugin")} {plugin.Name}";
                findings.Add(isWell ? Finding.Ok(check, what) : Finding.Note(check, what));
            }
        }

        if (noBatch.Count > 0 && !findings.Any(one => one.Check.StartsWith(Batch, StringComparison.Ordinal)))
        {
            findings.Add(Finding.Note(Batch, $"none is available ({string.Join("; ", noBatch)})"));
        }

        return options.Pilots.By is { Length: > 0 } by ? [.. findings, Pilots(by, findings)] : findings;
    }

    // An agent refuses to start if any plugin name is invalid. Load them one by one to report each.
    private static (IReadOnlyList<IActivityPlugin> Plugins, List<Finding> Wrong) PluginsOf(IReadOnlyList<string> wanted)
    {
        List<IActivityPlugin> plugins = [];
        List<Finding> wrong = [];
        IEnumerable<IReadOnlyList<string>> parts =
            wanted.Count == 0 ? new[] { wanted } : wanted.Select(word => new[] { word });
        foreach (IReadOnlyList<string> some in parts)
        {
            try
            {
                plugins.AddRange(OfferedPlugins.Of(some));
            }
            catch (SwarmException unfit)
            {
                wrong.Add(Finding.Wrong($"plugin {Printable.Of(some[0], 60)}", unfit.Message));
            }
        }

        return (plugins, wrong);
    }

    private Finding Pilots(string by, List<Finding> findings) =>
        !findings.Any(one => one.Check == $"{Batch} {by}")
            ? Finding.Wrong("pilots", $"'{by}' is not available here: set 'pilots.by' to a working batch system")
            : CertificateDesk.OfIssuer(place.StateFolder, context.Time) is { } desk
                ? desk.Report.NotAfter > context.Time.GetUtcNow()
                    ? Finding.Ok("pilots", $"{place.Name} can enrol pilots until {desk.Report.NotAfter:u}")
                    : Finding.Wrong("pilots", $"the delegation of {place.Name} has expired: {Remedy}")
                : Finding.Note("pilots", $"{place.Name} can enrol pilots if it founds its own swarm; otherwise {Remedy}");

    private string Remedy => $"run 'swarm ca delegate {place.Name}' on the host with the CA folder";

    // Plugins get a temporary folder, because the agent may be running or may not exist yet.
    private async Task<PluginReport> AskAsync(IActivityPlugin plugin, CancellationToken cancellationToken)
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory("swarm-doctor-");
        try
        {
            plugin.Begin(new PluginSite
            {
                Agent = AgentId.Parse(place.Name),
                Folder = folder.FullName,
                Environment = Environment.GetEnvironmentVariables().Cast<DictionaryEntry>()
                    .ToDictionary(pair => (string)pair.Key, pair => pair.Value as string ?? ""),
                Processes = new HostPrograms(),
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
