using System.Text.RegularExpressions;

namespace Swarm.Sdk.Authoring;

/// <summary>Writes the <see cref="EnvironmentOptions"/> of a draft, and finds the inputs that they imply.</summary>
internal static partial class EnvironmentDraft
{
    private const string CondaAlias = "conda";
    private const string ModuleAlias = "module";

    // For these plugins, the aliases name an existing environment and modules that the plugin loads itself.
    private static readonly string[] s_pythonPlugins = ["python", "dask", "parsl"];

    // Any other plugin may have options of these names.
    private static readonly string[] s_aliasPlugins =
        ["shell", "map", "function", "snakemake", "cwltool", "slurm", "lsf", "pbs", "flux", "htcondor"];

    /// <summary>Sets an option, or removes it if the value is empty.</summary>
    internal static void Set(Dictionary<string, string> options, string option, string value)
    {
        options.Remove(option);
        if (value.Length > 0)
        {
            options[option] = value;
        }
    }

    internal static void SetConda(Dictionary<string, string> options, string[] packagesOrFile)
    {
        bool isFile = packagesOrFile is [var only] && EnvironmentOptions.IsCondaFile(only);
        IEnumerable<string> packages = packagesOrFile.Select(one => SpacedSign().Replace(one.Trim(), "$1"));
        Set(options, EnvironmentOptions.CondaFile, isFile ? packagesOrFile[0] : "");
        Set(options, EnvironmentOptions.CondaPackages, isFile ? "" : string.Join(' ', packages));
    }

    internal static void SetModules(Dictionary<string, string> options, string[] names) =>
        Set(options, EnvironmentOptions.Modules, string.Join(' ', names).Replace(',', ' ').Trim());

    internal static void AddSecret(Dictionary<string, string> options, string name, string? variable)
    {
        // A space would make two words. Its replacement fails the check of the names.
        variable = (variable ?? name.ToUpperInvariant().Replace('-', '_').Replace('.', '_')).Replace(' ', '?');
        IEnumerable<string> others = options.GetValueOrDefault(EnvironmentOptions.Secrets, "")
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Where(word => !word.StartsWith($"{variable}=", StringComparison.Ordinal));
        options[EnvironmentOptions.Secrets] = string.Join(' ', others.Append($"{variable}={name.Replace(' ', '?')}"));
    }

    /// <summary>The draft's options, with aliases and a registry image replaced by what they stand for.</summary>
    internal static Dictionary<string, string> OptionsOf(ActivityDraft draft)
    {
        bool hasAliases = s_aliasPlugins.Contains(draft.Plugin);
        string conda = draft.Options.GetValueOrDefault(CondaAlias, "");
        bool isConda = EnvironmentOptions.IsCondaFile(conda)
            ? hasAliases || s_pythonPlugins.Contains(draft.Plugin)
            : hasAliases && conda.AsSpan().ContainsAny("=<>: ");

        // An input that begins like this is a file of an agent called 'docker'.
        string image = draft.Options.GetValueOrDefault(CommonOptions.Container, "");
        bool isInRegistry = image.StartsWith(EnvironmentOptions.RegistryScheme, StringComparison.Ordinal)
            && !draft.Inputs.Exists(input => input.Input.Reference == image);
        bool isModule = hasAliases && draft.Options.ContainsKey(ModuleAlias);
        if (!isConda && !isModule && !isInRegistry)
        {
            return draft.Options;
        }

        // The methods win, because a profile calls them.
        Dictionary<string, string> options = new(draft.Options, StringComparer.Ordinal);
        if (isConda && options.Remove(CondaAlias) && !options.ContainsKey(EnvironmentOptions.CondaFile)
            && !options.ContainsKey(EnvironmentOptions.CondaPackages))
        {
            SetConda(options, [conda]);
        }

        if (isModule && options.Remove(ModuleAlias, out string? modules)
            && !options.ContainsKey(EnvironmentOptions.Modules))
        {
            SetModules(options, [modules]);
        }

        if (isInRegistry && options.Remove(CommonOptions.Container))
        {
            options[EnvironmentOptions.Image] = image;
        }

        return options;
    }

    /// <summary>The draft's inputs, with their companions, its conda file and its image file.</summary>
    internal static IEnumerable<InputDraft> InputsOf(ActivityDraft draft)
    {
        List<InputDraft> inputs = Companions.InputsOf(draft);
        if (OptionsOf(draft).TryGetValue(EnvironmentOptions.CondaFile, out string? file))
        {
            Add(new Input(file, EnvironmentOptions.CondaFilePrefix + Path.GetFileName(file)));
        }

        if (draft.ReadsImage && draft.Options.TryGetValue(CommonOptions.Container, out string? image)
            && !image.StartsWith(EnvironmentOptions.RegistryScheme, StringComparison.Ordinal))
        {
            Add(new Input(image));
        }

        return inputs;

        void Add(Input input)
        {
            if (!inputs.Exists(other => other.Input.Reference == input.Reference))
            {
                inputs.Add(new InputDraft(input));
            }
        }
    }

    [GeneratedRegex(@"\s*([<>=!~,|]+)\s*")]
    private static partial Regex SpacedSign();
}
