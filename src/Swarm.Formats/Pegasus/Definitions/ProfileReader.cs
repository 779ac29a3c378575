using System.Globalization;
using System.Text.RegularExpressions;
using Swarm.Formats.Yaml;
using Swarm.Model;

namespace Swarm.Formats.Pegasus.Definitions;

/// <summary>Converts the profiles of one job, catalog entry or properties file.</summary>
internal sealed partial class ProfileReader(Diagnostics diagnostics)
{
    private const int MaxRetries = 1000;
    private const double MaxNumber = 1e6;
    private const double MaxSeconds = 1e9;
    private const string MaxJobsSuffix = ".maxjobs";

    private readonly Dictionary<string, string> _environment = [];
    private readonly Dictionary<string, int> _maxJobs = [];
    private Profiles _profiles = Profiles.None;

    // Pegasus derives the keys of HTCondor and Globus from its own, unless they are given.
    private Profiles _overrides = Profiles.None;

    internal Profiles Result => _overrides.Over(_profiles) with { Environment = _environment, MaxJobs = _maxJobs };

    /// <summary>Reads the key <c>profiles</c>.</summary>
    internal static Profiles Read(YamlSection owner)
    {
        if (owner.Section("profiles") is not { } spaces)
        {
            return Profiles.None;
        }

        ProfileReader reader = new(owner.File.Diagnostics);
        foreach (YamlEntry space in spaces.All.Where(space => !space.Value.IsNull))
        {
            YamlSection? keys = YamlSection.Of(space.Value, space.Key, owner.File);
            foreach (YamlEntry entry in keys?.All ?? [])
            {
                if (keys!.TextOf(entry.Key, entry.Value) is { } value)
                {
                    reader.Add(space.Key, entry.Key, value, owner.File.At(entry.Line), owner.File.Folder);
                }
            }
        }

        return reader.Result;
    }

    /// <summary>Adds one profile, or warns that it is ignored.</summary>
    internal void Add(string space, string key, string value, Position at, string folder)
    {
        if (space.Equals("env", StringComparison.OrdinalIgnoreCase))
        {
            _environment[key] = value;
            return;
        }

        Setting setting = new($"{space}.{key}".ToLowerInvariant(), value.Trim(), at, folder);
        if (setting.Name.StartsWith("dagman.", StringComparison.Ordinal)
            && setting.Name.EndsWith(MaxJobsSuffix, StringComparison.Ordinal))
        {
            // 0 means no limit.
            string category = key.Length < MaxJobsSuffix.Length ? "" : key[..^MaxJobsSuffix.Length];
            _maxJobs[category.ToLowerInvariant()] = (int)(Number(setting) ?? 0);
        }
        else if (space.ToLowerInvariant() is "condor" or "globus")
        {
            _overrides = Apply(_overrides, setting);
        }
        else
        {
            _profiles = Apply(_profiles, setting);
        }
    }

    [GeneratedRegex(@"^([0-9]+(?:\.[0-9]+)?) *(?:([KMGT])(?:i?B)?)?$", RegexOptions.IgnoreCase)]
    private static partial Regex Size();

    private Profiles Apply(Profiles to, Setting setting) => setting.Name switch
    {
        "pegasus.cores" or "condor.request_cpus" or "globus.count" or "pegasus.pmc_request_cpus" =>
            to with { MilliCores = Number(setting) is >= 0.001 and var cores ? (int)(cores * 1000) : null },
        "pegasus.gpus" or "condor.request_gpus" => to with { Gpus = (int?)Number(setting) },
        "pegasus.memory" or "condor.request_memory" or "globus.maxmemory" or "pegasus.pmc_request_memory" =>
            to with { MemoryBytes = Bytes(setting) },
        "globus.totalmemory" => to with { TotalMemoryBytes = Bytes(setting) },
        "pegasus.style" or "condor.grid_resource" or "condor.requirements" or "condor.universe" or "pegasus.queue"
            or "pegasus.project" or "pegasus.glite.arguments" or "pegasus.auxillary.local" or "pegasus.label"
            or "pegasus.pegasus_lite_env_source" or "pegasus.gridstart.launcher" or "pegasus.enable_for_data_reuse"
            or "pegasus.gridstart.launcher.arguments" or "pegasus.data.reuse.scope" or "pegasus.tag" =>
            Keep(to, setting),
        "globus.queue" or "condor.batch_queue" => Keep(to, setting with { Name = "pegasus.queue" }),
        "globus.project" or "condor.+projectname" => Keep(to, setting with { Name = "pegasus.project" }),
        "pegasus.nodes" or "pegasus.ppn" or "pegasus.clusters.size" or "pegasus.clusters.num"
            or "pegasus.clusters.maxruntime" => KeepCount(to, setting, setting.Name),
        "globus.hostcount" => KeepCount(to, setting, "pegasus.nodes"),
        "globus.xcount" => KeepCount(to, setting, "pegasus.ppn"),
        "pegasus.runtime" => to with { Runtime = Time(setting, 1) },
        "pegasus.maxwalltime" or "globus.maxwalltime" or "globus.maxtime" => to with { WallTime = Time(setting, 60) },
        "pegasus.checkpoint.time" => to with { CheckpointTime = Time(setting, 60) },
        "dagman.retry" => to with { Retries = Clamped(setting, 0, MaxRetries) },
        "dagman.priority" or "condor.priority" or "pegasus.pmc_priority" =>
            to with { Priority = Clamped(setting, -CampaignSettings.MaxPriority, CampaignSettings.MaxPriority) },
        "dagman.category" => to with { Category = setting.Text?.ToLowerInvariant() },
        "selector.execution.site" or "hints.execution.site" => to with { Site = setting.Text },
        "selector.pfn" or "hints.pfn" => to with { Pfn = setting.Text },
        "pegasus.exitcode.failuremsg" => to with { FailureMessages = setting.Text is { } text ? [text] : [] },
        "pegasus.exitcode.successmsg" => to with { SuccessMessages = setting.Text is { } text ? [text] : [] },
        "pegasus.data.configuration" when setting.Value.ToLowerInvariant()
            is not ("sharedfs" or "nonsharedfs" or "condorio") => IgnoreConfiguration(to, setting),
        "pegasus.data.configuration" => Keep(to, setting) with
        {
            SharesFileSystem = setting.Value.Equals("sharedfs", StringComparison.OrdinalIgnoreCase),
        },
        _ => Ignore(to, setting),
    };

    private static Profiles Keep(Profiles to, Setting setting) => setting.Text is null ? to : to with
    {
        Settings = new Dictionary<string, Property>(to.Settings)
        {
            [setting.Name] = new(setting.Name, setting.Value, setting.At, setting.Folder),
        },
    };

    private Profiles IgnoreConfiguration(Profiles to, Setting setting)
    {
        diagnostics.Warn(
            setting.At,
            $"the data configuration {Diagnostics.Quote(setting.Value)} is unknown, so jobs share no folder; write "
            + "sharedfs, nonsharedfs or condorio");
        return to with { SharesFileSystem = false };
    }

    private Profiles KeepCount(Profiles to, Setting setting, string name) =>
        double.TryParse(setting.Value, CultureInfo.InvariantCulture, out double count) && count is >= 1 and <= MaxNumber
            ? Keep(to, setting with { Name = name, Value = $"{(int)count}" }) : Ignore(to, setting);

    private Profiles Ignore(Profiles unchanged, Setting setting)
    {
        string what = $"the setting {Diagnostics.Quote(setting.Name)} is ignored";
        if (HarmlessSettings.Includes(setting.Name))
        {
            diagnostics.Note(setting.At, what);
        }
        else
        {
            diagnostics.Warn(setting.At, what);
        }

        return unchanged;
    }

    private double? Number(Setting setting, double min = 0, double max = MaxNumber)
    {
        if (double.TryParse(setting.Value, NumberStyles.Float, CultureInfo.InvariantCulture, out double number)
            && number >= min && number <= max)
        {
            return number;
        }

        Refuse(setting, min < 0 ? "write a whole number" : $"write a number from 0 to {max:F0}");
        return null;
    }

    private int? Clamped(Setting setting, int min, int max)
    {
        double? number = Number(setting, min < 0 ? long.MinValue : 0, int.MaxValue);
        if (number < min || number > max)
        {
            diagnostics.Warn(setting.At, $"'{setting.Name}' is limited to the range from {min} to {max}");
        }

        return number is { } known ? (int)Math.Clamp(known, min, max) : null;
    }

    private TimeSpan? Time(Setting setting, int unitSeconds) =>
        Number(setting, 0, MaxSeconds) is > 0 and var count ? TimeSpan.FromSeconds(count * unitSeconds) : null;

    // HTCondor's units are powers of 1024, and its default is MB.
    private long? Bytes(Setting setting)
    {
        if (Size().Match(setting.Value) is { Success: true } size
            && "KMGT".IndexOf(char.ToUpperInvariant(size.Groups[2].Value.FirstOrDefault('M'))) is var power
            && double.Parse(size.Groups[1].Value, CultureInfo.InvariantCulture) * Math.Pow(1024, power + 1)
                is < long.MaxValue and var bytes)
        {
            return (long)bytes;
        }

        Refuse(setting, "write megabytes, or a size such as '2 GB'");
        return null;
    }

    private void Refuse(Setting setting, string remedy)
    {
        if (setting.Name.StartsWith("condor.", StringComparison.Ordinal))
        {
            diagnostics.Warn(setting.At, $"'{setting.Name}' is ignored: ClassAd expressions are not evaluated");
        }
        else
        {
            diagnostics.Error(
                setting.At, $"{Diagnostics.Quote(setting.Name)} is {Diagnostics.Quote(setting.Value)}", remedy);
        }
    }

    private readonly record struct Setting(string Name, string Value, Position At, string Folder)
    {
        internal string? Text => Value.Length > 0 ? Value : null;
    }
}
