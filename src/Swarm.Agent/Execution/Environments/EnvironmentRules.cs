using System.Text.RegularExpressions;
using Swarm.Agent.Execution.Isolation;
using Swarm.Plugins;
using Swarm.Plugins.Batch;

namespace Swarm.Agent.Execution.Environments;

/// <summary>Finds what no agent could honour in an environment, at submission and before an attempt.</summary>
internal static partial class EnvironmentRules
{
    private const int MaxShown = 80;

    private static readonly string[] s_withoutPrograms = ["transfer", "noop", "webhook", Expansion.Plugin];
    private static readonly string[] s_pythonPlugins = ["python", "dask", "parsl"];

    /// <summary>One clause with a remedy for each problem.</summary>
    /// <param name="spec">The activity.</param>
    /// <param name="plugin">Its plugin; null if that is not known here.</param>
    internal static IEnumerable<string> ProblemsOf(ActivitySpec spec, IActivityPlugin? plugin) =>
        EnvironmentOptions.AreUsedBy(spec) ? ConflictsOf(spec, plugin).Concat(BadNamesOf(spec)) : [];

    private static IEnumerable<string> ConflictsOf(ActivitySpec spec, IActivityPlugin? plugin)
    {
        bool hasConda = EnvironmentOptions.HasConda(spec);
        bool isOnHost = hasConda || Has(EnvironmentOptions.Modules);
        if (s_withoutPrograms.Contains(spec.Plugin) || plugin is { WaitsElsewhere: true, EnclosesElsewhere: false })
        {
            yield return $"plugin '{Printable.Of(spec.Plugin)}' cannot give its work an environment or a secret; "
                + "remove .Conda, .Modules, .Container and .Secret";
        }

        if (isOnHost && EnvironmentOptions.HasContainer(spec))
        {
            yield return "a container sees neither conda environments nor modules of its host; keep one of them";
        }

        if (Has(EnvironmentOptions.Image) && Has(CommonOptions.Container))
        {
            yield return "it has an image file and a registry image; keep one";
        }

        if (Has(EnvironmentOptions.CondaFile) && Has(EnvironmentOptions.CondaPackages))
        {
            yield return "it has a conda file and conda packages; list the packages in the file";
        }

        if (Has(EnvironmentOptions.CondaFile)
            && EnvironmentOptions.CondaFileOf(spec) is null or { Ref: DataRef.Output })
        {
            yield return "its conda file is missing from its inputs, or is an output; put it beside the campaign file";
        }

        if (s_pythonPlugins.Contains(spec.Plugin) && isOnHost
            && (Has("conda") || Has("module") || (hasConda && Has("venv"))))
        {
            yield return "its option conda, module or venv would replace what .Conda or .Modules sets; keep one";
        }

        if (BatchSystems.Include(spec.Plugin) && hasConda && (Has("conda") || Has("venv")))
        {
            yield return "its option conda or venv would replace what .Conda sets; keep one";
        }

        if (spec.Plugin == "dask" && Has("scheduler"))
        {
            yield return "the workers of an existing Dask scheduler keep their own environment; remove the option "
                + "scheduler, or .Conda, .Modules, .Container and .Secret";
        }

        bool Has(string option) => spec.Options.ContainsKey(option);
    }

    private static IEnumerable<string> BadNamesOf(ActivitySpec spec)
    {
        foreach (string package in EnvironmentOptions.WordsOf(spec, EnvironmentOptions.CondaPackages)
            .Where(word => !Package().IsMatch(word) || EnvironmentOptions.IsCondaFile(word)))
        {
            yield return $"'{Show(package)}' is not a conda package; write packages such as samtools=1.19, or one file";
        }

        // A path would run any file as a module, outside the sandbox.
        foreach (string module in EnvironmentOptions.WordsOf(spec, EnvironmentOptions.Modules)
            .Where(word => !Module().IsMatch(word) || word.Contains("..", StringComparison.Ordinal)))
        {
            yield return $"'{Show(module)}' is not the name of a module; write one such as samtools/1.19";
        }

        if (spec.Options.TryGetValue(EnvironmentOptions.Image, out string? image) && ImageName.Parse(image) is null)
        {
            yield return $"'{Show(image)}' names no image; write docker://HOST/NAME:TAG or "
                + "docker://HOST/NAME@sha256:DIGEST, with NAME in lower case and without a password"
                + (image.Contains('[', StringComparison.Ordinal)
                    ? "; container tools take no IPv6 address as HOST, so name it in DNS or /etc/hosts" : "");
        }

        foreach ((string variable, string name) in EnvironmentOptions.SecretsOf(spec))
        {
            if (!EnvironmentOptions.IsSecretName(name))
            {
                // It may be the value, given by mistake.
                yield return "the name of a secret has up to 64 letters, digits, '-', '_' and '.'; correct it";
            }
            else if (!JobScript.IsName(variable) || Sandbox.IsLoaderVariable(variable)
                || Container.IsDefinedByImage(variable) || variable.StartsWith("SWARM_", StringComparison.Ordinal)
                || spec.Environment.ContainsKey(variable))
            {
                yield return $"the variable '{Show(variable)}' is invalid or taken; give .Secret another one";
            }
        }
    }

    private static string Show(string text) => Printable.Of(DataRef.Redact(text), MaxShown);

    [GeneratedRegex(@"^[A-Za-z0-9_][A-Za-z0-9_.:/*=<>!~,|+\[\]-]*\z")]
    private static partial Regex Package();

    [GeneratedRegex(@"^[A-Za-z0-9_][A-Za-z0-9_.+@/=:~-]*\z")]
    private static partial Regex Module();
}
