using Swarm.Sdk;

namespace Swarm.Cli.Campaign;

/// <summary>
/// How a campaign file finds the SDK: by a <c>#:project</c> or <c>#:package</c> of its own, else by what lies beside
/// this program, so that a file with nothing but its campaign runs anywhere.
/// </summary>
internal static class SdkReference
{
    private const string Sdk = "Swarm.Sdk";
    private const string Directive = "#:";

    /// <summary>The MSBuild file that references the SDK in its own folder.</summary>
    internal static string TargetsFile => Path.Combine(AppContext.BaseDirectory, "campaign.targets");

    /// <summary>What <c>dotnet run</c> is told for a campaign file.</summary>
    internal static IEnumerable<string> ArgumentsFor(string file) => IsNamedIn(File.ReadLines(file))
        ? []
        :
        [
            $"--property:CustomBeforeMicrosoftCommonTargets={TargetsFile}",
            // Said here, for else 'dotnet run' fetches a compiler of 225 MB before it reads the targets.
            "--property:PublishAot=false",

            // Only seen by 'dotnet run', which takes what it built before unless a property changed.
            $"--property:SwarmSdk={typeof(CampaignRun).Module.ModuleVersionId}",
        ];

    /// <summary>Whether a file's directives, which stand before its code, name the SDK.</summary>
    internal static bool IsNamedIn(IEnumerable<string> lines) => lines
        .TakeWhile(line => !line.StartsWith("using ", StringComparison.Ordinal))
        .Any(line => line.StartsWith(Directive, StringComparison.Ordinal)
            && line.Contains(Sdk, StringComparison.OrdinalIgnoreCase));
}
