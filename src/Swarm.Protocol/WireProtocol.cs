using System.Globalization;
using Swarm.Model;

namespace Swarm.Protocol;

/// <summary>The constants that both ends of a call share, apart from the messages.</summary>
public static class WireProtocol
{
    /// <summary>
    /// The wire protocol's version. It is incremented whenever an older agent would misread a newer one.
    /// </summary>
    public const int Number = 1;

    /// <summary>The trailer that carries the <see cref="ErrorCode"/> of a failed call as decimal text.</summary>
    public const string CodeTrailer = "swarm-code";

    /// <summary>The metadata that carries a peer's session token in lower-case hexadecimal digits.</summary>
    public const string SessionMetadata = "swarm-session";

    /// <summary>The metadata key of the <c>CallerProof</c> that authenticates a caller on a Unix socket.</summary>
    public const string CallerMetadata = "swarm-user-bin";

    /// <summary>The metadata with which a client names its release, such as <c>0.6</c>.</summary>
    internal const string VersionMetadata = "swarm-version";

    /// <summary>The trailer with which a starting agent says that a call may be repeated at any agent.</summary>
    internal const string StartingTrailer = "swarm-starting";

    /// <summary>The trailer with the bytes that the agent keeps of a file whose holder it has lost.</summary>
    internal const string ReceivedTrailer = "swarm-received";

    /// <summary>The response header of an agent that could not catch up with the log before it answered.</summary>
    internal const string OutdatedHeader = "swarm-outdated";

    /// <summary>The most files in one call of <c>FetchBatch</c>.</summary>
    internal const int MaxBatchFiles = 512;

    /// <summary>The most content in its reply.</summary>
    internal const int MaxBatchBytes = 2 << 20;

    /// <summary>Formats a code for <see cref="CodeTrailer"/>.</summary>
    public static string TextOf(ErrorCode code) => ((int)code).ToString(CultureInfo.InvariantCulture);

    /// <summary>
    /// Parses <see cref="CodeTrailer"/>; <see cref="ErrorCode.None"/> if it is missing or not a number. An unknown
    /// number is kept, because a code's range determines its handling.
    /// </summary>
    public static ErrorCode CodeOf(string? text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number)
            ? (ErrorCode)number
            : ErrorCode.None;
}
