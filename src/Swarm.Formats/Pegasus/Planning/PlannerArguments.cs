using Swarm.Formats.Pegasus.Definitions;
using Swarm.Formats.Yaml;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>The options of <c>pegasus-plan</c> in the arguments of a sub-workflow job.</summary>
internal sealed class PlannerArguments
{
    /// <summary>Reads a job's arguments, and warns of each option that is ignored.</summary>
    internal PlannerArguments(Job job, string folder, Diagnostics diagnostics, bool placesOutputs)
    {
        // Pegasus joins the arguments and splits them again.
        Queue<string> words =
            new(job.Arguments.SelectMany(one => one.Split(' ', StringSplitOptions.RemoveEmptyEntries)));
        while (words.TryDequeue(out string? word))
        {
            if (word is ['-', 'D', _, ..] && word[2..].Split('=', 2) is [{ } key, { } text])
            {
                Properties.Add(new Property(key, text, job.At, folder));
                continue;
            }

            string[] option = word.Split('=', 2);
            string? value = option.Length > 1 ? option[1]
                : words.TryPeek(out string? next) && next[0] != '-' ? words.Dequeue() : null;
            switch (option[0])
            {
                case "--conf" when value is not null:
                    PropertiesFile = value;
                    break;
                case "--force" or "-f":
                    IsForced = true;
                    break;
                case "--cluster" or "-C" when value is not null:
                    Clustering.AddRange(value.Split(','));
                    break;
                case "--sites" or "-s" when value is not null:
                    Sites.AddRange(value.Split(','));
                    break;
                case "--input-dir" or "-I" when value is not null:
                    InputFolders.AddRange(value.Split(',').Select(path => Path.GetFullPath(path, folder)));
                    break;
                case "--output-dir" or "-O" when value is not null && placesOutputs:
                    OutputFolder = Path.GetFullPath(value, folder);
                    break;
                case "--output-sites" or "--output-site" or "-o" when value is not null && placesOutputs:
                    OutputSites.AddRange(value.Split(','));
                    break;
                case "--output-map" or "-m" when value is not null && placesOutputs:
                    OutputMap = Path.GetFullPath(value, folder);
                    break;
                case var other when HarmlessSettings.IncludesOption(other):
                    diagnostics.Note(job.At, $"the planner option {Diagnostics.Quote(other)} is ignored");
                    break;
                default:
                    diagnostics.Warn(job.At, $"the planner option {Diagnostics.Quote(option[0])} is ignored");
                    break;
            }
        }
    }

    internal string? PropertiesFile { get; }

    internal string? OutputFolder { get; }

    internal string? OutputMap { get; }

    internal List<string> OutputSites { get; } = [];

    internal List<Property> Properties { get; } = [];

    internal bool IsForced { get; }

    internal List<string> Clustering { get; } = [];

    internal List<string> Sites { get; } = [];

    internal List<string> InputFolders { get; } = [];
}
