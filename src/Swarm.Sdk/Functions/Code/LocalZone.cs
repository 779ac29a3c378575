using Swarm.Sdk.Authoring;
using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk.Functions.Code;

/// <summary>Gives functions the time zone of the campaign's program, so that local times mean the same.</summary>
internal sealed class LocalZone
{
    /// <summary>The name of the zone's rules among the assemblies.</summary>
    internal const string RulesFile = "localtime";

    private const string Variable = "TZ";
    private const string Rules = $"{ValueFiles.Code}/{RulesFile}";

    private static bool s_isAdopted;

    // What a program that the swarm runs has brought. The rules of its hosts may differ from each other.
    private static (string Name, string File)? s_brought;

    private readonly string _name = s_brought?.Name ?? TimeZoneInfo.Local.Id;
    private readonly Input[] _rules = BundleRules();

    /// <summary>The bundled name of the zone's rules, which is a digest; empty if none are sent.</summary>
    internal string RulesName => _rules is [var file] ? file.Reference! : "";

    /// <summary>Uses the rules that came with a call if this host does not know the zone by name.</summary>
    internal static void Adopt(string folder)
    {
        string? name = Environment.GetEnvironmentVariable(Variable);
        if (!s_isAdopted && File.Exists(Path.Combine(folder, Rules)) && TimeZoneInfo.Local.Id != name)
        {
            // A warm host outlives the file, but .NET reads it only once.
            Environment.SetEnvironmentVariable(Variable, Path.Combine(folder, Rules));
            TimeZoneInfo.ClearCachedData();
            _ = TimeZoneInfo.Local;
            Environment.SetEnvironmentVariable(Variable, name);
        }

        s_isAdopted = true;
    }

    /// <summary>The same for a campaign's program, which passes them on to its calls.</summary>
    internal static void AdoptForProgram(string folder)
    {
        s_brought = (Environment.GetEnvironmentVariable(Variable) ?? "UTC", Path.Combine(folder, Rules));
        Adopt(folder);
    }

    /// <summary>Sets the zone of a call, unless its step has chosen one.</summary>
    internal void AddTo(Activity call)
    {
        if (call.Draft.Environment.TryAdd(Variable, _name))
        {
            call.Reads(_rules);
        }
    }

    // A host takes a zone that it does not know for UTC, which therefore needs no file.
    private static Input[] BundleRules()
    {
        string file = s_brought?.File ?? Path.Combine(
            Environment.GetEnvironmentVariable("TZDIR") ?? "/usr/share/zoneinfo",
            Environment.GetEnvironmentVariable(Variable)?.TrimStart(':') ?? "/etc/localtime");
        return TimeZoneInfo.Local.HasSameRules(TimeZoneInfo.Utc) || !File.Exists(file)
            ? [] : [new(GeneratedFiles.Write("code", append => append(File.ReadAllBytes(file))), Rules)];
    }
}
