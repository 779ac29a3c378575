using Swarm.Model;
using Swarm.Protocol;
using Xunit;

namespace Swarm.UnitTests.Model;

/// <summary>Empty folders and write order extend a manifest without changing the bytes of plain entries.</summary>
public sealed class ManifestFormatTests
{
    private static readonly Digest s_content = Digest.Of("x"u8);

    private static readonly OutputFile[] s_files =
    [
        new("a", 1, s_content, true) { WriteOrder = 70_000 },
        OutputFile.EmptyDirectory("b"),
        new("c", 1, s_content, false),
    ];

    [Fact]
    public void A_plain_entry_has_the_bytes_of_the_first_release() => Assert.Equal(
        $"00000001610000000000000001{s_content}01",
        Convert.ToHexStringLower(OutputManifest.Encode([new OutputFile("a", 1, s_content, true)])));

    [Fact]
    public void New_entries_survive_both_encodings_and_paging()
    {
        Assert.Equal(s_files, OutputManifest.Decode(OutputManifest.Encode(s_files)));
        Assert.Equal([s_files[1]], OutputManifest.Decode(OutputManifest.Encode(s_files), 1, 1));
        Assert.Equal(s_files, OutcomeCodec.Decode(OutcomeCodec.Encode(OutputManifest.Of(s_files))).Files);
    }

    [Fact]
    public void A_cut_rank_and_a_folder_with_content_are_refused()
    {
        Assert.Throws<FormatException>(() => OutputManifest.Decode(OutputManifest.Encode([s_files[0]]).AsSpan()[..^1]));
        Assert.Throws<FormatException>(
            () => ModelCodec.Decode(ModelCodec.Encode(s_files[2] with { IsDirectory = true })));
    }
}
