namespace Swarm.Core.Messages;

/// <summary>The broker's response to an append. An entry takes effect only when it is read back from the log.</summary>
public abstract record AppendOutcome
{
    private AppendOutcome()
    {
    }

    /// <summary>The entry was stored at a sequence number.</summary>
    public sealed record Stored(ulong Sequence) : AppendOutcome;

    /// <summary>The entry was rejected and is not in the log.</summary>
    public sealed record Refused(ErrorCode Code, string Message) : AppendOutcome
    {
        /// <summary>
        /// Whether the entry is too large, so that sending it again is futile. Any other refusal, such as that of a
        /// full disk, concerns all entries and may pass.
        /// </summary>
        public bool IsTooLarge => Code == ErrorCode.CampaignTooLarge;
    }

    /// <summary>
    /// The outcome is unknown because the response may have been lost. Keep reading the log before appending again.
    /// </summary>
    public sealed record Unknown(string Message) : AppendOutcome;
}
