using Swarm.Core.Primitives;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>The tagged fields of a snapshot.</summary>
public sealed class TaggedFieldTests
{
    [Fact]
    public void A_field_that_has_its_default_changes_no_bytes()
    {
        (SnapshotWriter before, SnapshotWriter after) = (new(), new());

        before.AddTagged((2, true, () => before.Add("a")));
        after.AddTagged((1, false, () => after.Add(7)), (2, true, () => after.Add("a")));

        Assert.Equal(before.Written.ToArray(), after.Written.ToArray());
        (SnapshotReader from, int number, string text) = (new(after.Written), 0, "");
        from.Tagged((1, () => number = from.Int32()), (2, () => text = from.Text()));
        Assert.Equal((0, "a", true), (number, text, from.IsAtEnd));
    }

    [Fact]
    public void An_unknown_field_is_refused_and_not_dropped()
    {
        SnapshotWriter to = new();
        to.AddTagged((3, true, () => to.Add(7)));

        Assert.Throws<FormatException>(() => new SnapshotReader(to.Written).Tagged());
    }
}
