namespace Swarm.Model;

/// <summary>Says which values of functions travel in the log, and need no file (docs/design/programs.md).</summary>
internal static class LoggedValues
{
    /// <summary>The name of a value's file.</summary>
    internal const string File = "value.json";

    /// <summary>The size of the largest.</summary>
    internal const int MaxBytes = 2 << 10;

    /// <summary>The total for one campaign, because every agent keeps them in memory until it is archived.</summary>
    internal const long MaxCampaignBytes = 16 << 20;

    /// <summary>Whether an activity can have no other result than its value, and lets every agent have that.</summary>
    internal static bool Suit(ActivitySpec activity) => FunctionCalls.IsCall(activity)
        && activity is { Copies: not 1, IsIntermediate: false, OutputPatterns.Count: 0 }
        and { WorkingDirectory: null, OutputDirectory: null }
        && !activity.Options.ContainsKey(EnvironmentOptions.Secrets)
        && activity.Outputs.All(output => output is DataRef.Relative { Path: File or FunctionCalls.Attachments });

    /// <summary>The outputs that consist of a value.</summary>
    internal static OutputManifest Of(byte[] value) =>
        OutputManifest.Of([new OutputFile(File, value.Length, Digest.Of(value), false)]) with { Content = value };

    /// <summary>Some outputs with their value; unchanged if the bytes are not that.</summary>
    internal static OutputManifest AddTo(OutputManifest outputs, ReadOnlySpan<byte> value) =>
        value.Length is > 0 and <= MaxBytes && Of(value.ToArray()) is var logged && logged.Digest == outputs.Digest
            ? logged : outputs;
}
