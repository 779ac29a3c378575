using System.Globalization;

namespace Swarm.Model;

/// <summary>Tells the hook of a Pegasus workflow the time of its event, which the importer cannot know.</summary>
internal static class PegasusHookTime
{
    /// <summary>The variable that marks such a hook.</summary>
    internal const string EventVariable = "PEGASUS_EVENT";

    /// <summary>An activity with the variables for the time, if it is such a hook.</summary>
    /// <param name="spec">The activity.</param>
    /// <param name="readyMicros">When it became ready, in microseconds since 1970.</param>
    internal static ActivitySpec AddTo(ActivitySpec spec, long readyMicros)
    {
        if (spec.Hook is null || !spec.Environment.ContainsKey(EventVariable))
        {
            return spec;
        }

        DateTimeOffset time = DateTimeOffset.FromUnixTimeSeconds(readyMicros / 1_000_000);
        return spec with
        {
            Environment = new Dictionary<string, string>(spec.Environment, StringComparer.Ordinal)
            {
                ["PEGASUS_EVENT_TIMESTAMP"] = time.ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture),
                ["PEGASUS_EVENT_TIMESTAMP_ISO"] =
                    time.ToString("yyyy-MM-dd'T'HH:mm:sszzz", CultureInfo.InvariantCulture),
            },
        };
    }
}
