using Swarm.Formats.Pegasus.Definitions;
using Swarm.Formats.Yaml;
using Swarm.Model;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>Chooses the sites at which the jobs of a program run.</summary>
/// <remarks>
/// Jobs are spread over the mapped sites that have their program. A stageable program counts for every site. A program
/// that no site of <c>--sites</c> has runs where it is installed, with a warning.
/// </remarks>
internal sealed class SiteSelector(ImportContext context, CatalogSet catalogs, IReadOnlyList<string> allowedSites)
{
    /// <summary>How the properties begin that map a site to agents, as <c>--site</c> does.</summary>
    internal const string MappingPrefix = "swarm.site.";

    private Diagnostics Diagnostics => context.Diagnostics;

    /// <summary>The agents that properties name for sites.</summary>
    internal static Dictionary<string, Placement> MappingOf(IEnumerable<Property> properties, Diagnostics diagnostics)
    {
        Dictionary<string, Placement> mapping = [];
        foreach (Property one in properties.Where(one => one.Key.StartsWith(MappingPrefix, StringComparison.Ordinal)))
        {
            try
            {
                mapping[one.Key[MappingPrefix.Length..]] = Placement.Parse(one.Value);
            }
            catch (FormatException)
            {
                diagnostics.Error(one.At, $"{Diagnostics.Quote(one.Value)} is no place", "write an agent or tag:NAME");
            }
        }

        return mapping;
    }

    /// <summary>The mapped sites that have the program, or else the first site that has it.</summary>
    internal string[] SitesFor(Transformation program, string? required, Position at)
    {
        IReadOnlyDictionary<string, Placement> mapping = context.Options.Sites;
        IEnumerable<string> known = required is not null ? [required] : allowedSites
            .Concat(mapping.Keys.Order(StringComparer.Ordinal))
            .Concat(catalogs.SiteNames.Where(site => site != PhysicalFile.LocalSite))
            .Concat(context.Options.FollowsPlanner ? [ProgramResolver.DefaultSite] : [])
            .Concat(program.Sites.Select(entry => entry.File.Site));
        string[] wanted = WantedSites(required);

        // A container brings its program to a wanted site, unless the program is listed for one of them.
        string[] byContainer = wanted.Any(program.IsListedFor)
            ? [] : [.. wanted.Where(site => program.EntryAt(site) is not null)];
        string[] capable =
        [
            .. known.Distinct().Where(site => byContainer.Contains(site)
                || (program.IsListedFor(site) && (byContainer.Length == 0 || mapping.ContainsKey(site)))),
        ];
        capable = capable.Any(allowedSites.Contains) ? [.. capable.Where(allowedSites.Contains)] : capable;
        if (capable.Length == 0)
        {
            Diagnostics.Error(
                at,
                $"the program {Diagnostics.Quote(program.Name.ToString())} is not installed at the site "
                + Diagnostics.Quote(required!),
                "add that site to its transformation, or make it stageable");
            return [];
        }

        // As in Pegasus, the submit host runs only the jobs that can run nowhere else.
        capable = capable.Length > 1 && capable.Count(mapping.ContainsKey) != 1
            ? [.. capable.Where(site => site != PhysicalFile.LocalSite)] : capable;
        string[] mapped = [.. capable.Where(mapping.ContainsKey)];
        if (mapped.Length == 0 && ((required is not null && !context.Options.FollowsPlanner) || mapping.Count > 0))
        {
            Diagnostics.Warn(
                at,
                $"the site {Diagnostics.Quote(capable[0])} has no --site or property {MappingPrefix}NAME, so any agent "
                + "runs its jobs");
        }

        if (required is null && allowedSites.Count > 0 && !capable.Any(allowedSites.Contains))
        {
            Diagnostics.Caution(
                at,
                $"no site of --sites has the program {Diagnostics.Quote(program.Name.ToString())}, so its jobs run at "
                + Diagnostics.Quote(mapped.FirstOrDefault(capable[0])));
        }
        else if (mapped.Length == 0 && capable.Length > 1 && capable[1] != ProgramResolver.DefaultSite)
        {
            Diagnostics.Caution(
                at,
                $"the site {Diagnostics.Quote(capable[0])} was chosen, and not {Diagnostics.Quote(capable[1])}; "
                + "name the site that you want with --sites");
        }

        return mapped.Length > 0 ? mapped : [capable[0]];
    }

    private string[] WantedSites(string? required) =>
        required is not null ? [required]
        : allowedSites.Count > 0 ? [.. allowedSites]
        : [.. context.Options.Sites.Keys.Union(context.Options.FollowsPlanner ? catalogs.SiteNames : [])
            .Where(site => site != PhysicalFile.LocalSite)];
}
