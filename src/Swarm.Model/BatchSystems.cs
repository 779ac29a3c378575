using System.Globalization;
using System.Text.RegularExpressions;

namespace Swarm.Model;

/// <summary>The built-in plugins that submit batch jobs.</summary>
internal static partial class BatchSystems
{
    internal const string WalltimeOption = "walltime";

    internal static bool Include(string plugin) => plugin is "slurm" or "htcondor" or "lsf" or "pbs" or "flux";

    /// <summary>The option <c>walltime</c>; null if it is missing or invalid.</summary>
    internal static TimeSpan? WalltimeOf(ActivitySpec activity)
    {
        if (!activity.Options.TryGetValue(WalltimeOption, out string? text))
        {
            return null;
        }

        GroupCollection parts = Walltime().Match(text).Groups;
        TimeSpan time = new(Part(1), Part(2), Part(3), Part(4));
        return time > TimeSpan.Zero ? time : null;

        int Part(int i) => parts[i].Success ? int.Parse(parts[i].ValueSpan, CultureInfo.InvariantCulture) : 0;
    }

    /// <summary>The activity with another walltime, rounded up to seconds.</summary>
    internal static ActivitySpec WithWalltime(ActivitySpec activity, TimeSpan time) => activity with
    {
        Options = new Dictionary<string, string>(activity.Options, StringComparer.Ordinal)
        {
            [WalltimeOption] = TimeSpan.FromSeconds((long)Math.Ceiling(time.TotalSeconds))
                .ToString(@"d\.hh\:mm\:ss", CultureInfo.InvariantCulture),
        },
    };

    /// <summary>Whether it is a batch job whose retries raise its walltime, and that has no other time limit.</summary>
    internal static bool RaisesOnlyWalltime(ActivitySpec activity) =>
        activity is { TimeLimit: null, RetryPolicy.TimePercent: > 100 } && Include(activity.Plugin)
        && activity.Options.ContainsKey(WalltimeOption);

    // Hours may exceed 23, and days end with a hyphen as in Slurm or with a dot as in .NET.
    [GeneratedRegex(@"^(?:([0-9]{1,4})[-.])?([0-9]{1,5}):([0-5][0-9]):([0-5][0-9])\z")]
    private static partial Regex Walltime();
}
