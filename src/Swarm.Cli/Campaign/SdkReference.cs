using Swarm.Cli.Compilation;

namespace Swarm.Cli.Campaign;

/// <summary>
/// Decides how a campaign file references the SDK: by its own <c>#:project</c> or <c>#:package</c> directive, or else
/// by the copy installed with this program, so that a file without directives runs anywhere.
/// </summary>
internal static class SdkReference
{
    private const string Sdk = "Swarm.Sdk";
    private const string Directive = "#:";

    /// <summary>The folder of the assemblies for other programs.</summary>
    internal static string Folder => Path.Combine(AppContext.BaseDirectory, "sdk") is var copies
        && Directory.Exists(copies) ? copies : AppContext.BaseDirectory;

    /// <summary>The MSBuild file that references the SDK in its own folder.</summary>
    internal static string TargetsFile => Path.Combine(Folder, "campaign.targets");

    private static string TargetsArgument => $"--property:CustomBeforeMicrosoftCommonTargets={TargetsFile}";

    /// <summary>The extra <c>dotnet run</c> arguments for a campaign file.</summary>
    internal static IEnumerable<string> ArgumentsFor(string file) => IsNamedIn(File.ReadLines(file))
        ? [TargetsArgument, "--property:SwarmSdkIsNamed=true"]
        :
        [
            TargetsArgument,

            // Set here, because otherwise 'dotnet run' downloads a 225 MB compiler before it reads the targets.
            "--property:PublishAot=false",

            // Invalidates the cache of 'dotnet run', which reuses its last build unless a property changes.
            $"--property:SwarmSdk={AssemblyFile.BuildOf(Sdk)}",
        ];

    /// <summary>Whether the directives at the top of a file reference the SDK.</summary>
    internal static bool IsNamedIn(IEnumerable<string> lines) => lines
        .TakeWhile(line => !line.StartsWith("using ", StringComparison.Ordinal))
        .Any(line => line.StartsWith(Directive, StringComparison.Ordinal)
            && line.Contains(Sdk, StringComparison.OrdinalIgnoreCase));
}
