namespace Microscopy;

/// <summary>A picture with its ground truth.</summary>
internal sealed record Sample(GreyImage Image, PictureTruth Truth);

/// <summary>A folder of pictures, split into a training half and a held-out half.</summary>
internal static class Dataset
{
    /// <summary>The training half.</summary>
    public static IReadOnlyList<Sample> Training(string folder) => Load(folder, all => all[..(all.Length / 2)]);

    /// <summary>The held-out half.</summary>
    public static IReadOnlyList<Sample> HeldOut(string folder) => Load(folder, all => all[(all.Length / 2)..]);

    private static Sample[] Load(string folder, Func<PictureTruth[], PictureTruth[]> half)
    {
        Truth truth = Json.Read(Path.Combine(folder, Truth.FileName), Json.Default.Truth);
        return [.. half([.. truth.Pictures]).Select(p => new Sample(GreyImage.Read(Path.Combine(folder, p.File)), p))];
    }
}
