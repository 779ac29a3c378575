namespace Swarm.Model;

/// <summary>
/// The options by which an activity of any plugin asks for software and secrets. The agent handles them, and plugins do
/// not see them. Each value is a list of words with spaces between them, except for a file or an image.
/// </summary>
internal static class EnvironmentOptions
{
    /// <summary>The conda packages to install.</summary>
    internal const string CondaPackages = Prefix + "conda";

    /// <summary>A conda environment file or lock file, written as one of the activity's inputs.</summary>
    internal const string CondaFile = Prefix + "conda-file";

    /// <summary>The environment modules to load, in order.</summary>
    internal const string Modules = Prefix + "modules";

    /// <summary>The secrets, each as <c>VARIABLE=NAME</c>.</summary>
    internal const string Secrets = Prefix + "secrets";

    /// <summary>The image of its container, in a registry.</summary>
    /// <remarks>
    /// An old log may have such a reference in <see cref="CommonOptions.Container"/>, and must replay unchanged.
    /// </remarks>
    internal const string Image = Prefix + "image";

    /// <summary>How the name of the staged <see cref="CondaFile"/> begins. A glob does not match it.</summary>
    internal const string CondaFilePrefix = ".conda-";

    /// <summary>How a reference to an image in a registry begins.</summary>
    internal const string RegistryScheme = "docker://";

    /// <summary>The plugin that an agent offers if it builds conda environments.</summary>
    internal const string CondaPlugin = "conda";

    /// <summary>The plugin that an agent offers if it loads environment modules.</summary>
    internal const string ModulesPlugin = "modules";

    /// <summary>The plugin that an agent offers if it pulls images from registries.</summary>
    internal const string RegistryPlugin = "registry";

    // A site's own plugin may have options called 'module' or 'secrets'.
    private const string Prefix = "environment.";

    private static readonly string[] s_condaExtensions = [".yaml", ".yml", ".lock", ".txt"];

    /// <summary>Whether an option is one of these.</summary>
    internal static bool Includes(string option) => option is CondaPackages or CondaFile or Modules or Image or Secrets;

    /// <summary>Whether an activity asks for a conda environment, modules, a registry image or a secret.</summary>
    internal static bool AreUsedBy(ActivitySpec activity) =>
        HasSoftware(activity) || activity.Options.ContainsKey(Secrets);

    /// <summary>Whether an agent has to resolve the activity's software, on which its result then depends.</summary>
    internal static bool HasSoftware(ActivitySpec activity) => activity.Options.Count > 0
        && (HasConda(activity) || activity.Options.ContainsKey(Modules) || activity.Options.ContainsKey(Image));

    /// <summary>Whether an activity asks for a conda environment.</summary>
    internal static bool HasConda(ActivitySpec activity) =>
        activity.Options.ContainsKey(CondaPackages) || activity.Options.ContainsKey(CondaFile);

    /// <summary>Whether an activity runs in a container, from a file or from a registry.</summary>
    internal static bool HasContainer(ActivitySpec activity) =>
        activity.Options.ContainsKey(CommonOptions.Container) || activity.Options.ContainsKey(Image);

    /// <summary>The input that is its <see cref="CondaFile"/>; null if there is none.</summary>
    internal static ActivityInput? CondaFileOf(ActivitySpec activity) =>
        !activity.Options.TryGetValue(CondaFile, out string? file) ? null
            : activity.Inputs.FirstOrDefault(input => input.Name == CondaFilePrefix + RefPath.BaseName(file))
                ?? activity.Inputs.FirstOrDefault(input => input.Ref.ToString() == file);

    /// <summary>Whether a text may be the name of a secret.</summary>
    internal static bool IsSecretName(string text) =>
        text.Length is > 0 and <= 64 && text.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.');

    /// <summary>The first plugin that its environment needs and that is not in a list; null if there is none.</summary>
    internal static string? FindMissingPlugin(ActivitySpec activity, IReadOnlyList<string> plugins)
    {
        return activity.Options.Count == 0 ? null
            : Missing(CondaPlugin, HasConda(activity))
                ?? Missing(ModulesPlugin, activity.Options.ContainsKey(Modules))
                ?? Missing(RegistryPlugin, activity.Options.ContainsKey(Image));

        string? Missing(string plugin, bool isNeeded) =>
            isNeeded && !plugins.Contains(plugin, StringComparer.Ordinal) ? plugin : null;
    }

    /// <summary>Whether a text names an environment file or a lock file rather than a package.</summary>
    internal static bool IsCondaFile(string text) =>
        s_condaExtensions.Any(extension => text.EndsWith(extension, StringComparison.OrdinalIgnoreCase));

    /// <summary>The words of an option; empty if the activity lacks it.</summary>
    internal static string[] WordsOf(ActivitySpec activity, string option) =>
        activity.Options.GetValueOrDefault(option, "").Split(' ', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>The activity's secrets with their variables.</summary>
    internal static IEnumerable<(string Variable, string Name)> SecretsOf(ActivitySpec activity) =>
        WordsOf(activity, Secrets).Select(word => word.Split('=', 2)).Select(parts => (parts[0], parts[^1]));
}
