namespace Microscopy;

/// <summary>The ground truth of a simulated picture: its atoms and vacancies.</summary>
internal sealed record PictureTruth(string File, IReadOnlyList<Atom> Atoms, IReadOnlyList<Point> Vacancies);

/// <summary>The ground truth of a folder of simulated pictures, and the parameters that generated it.</summary>
internal sealed record Truth(int Seed, int SizePixels, IReadOnlyList<PictureTruth> Pictures)
{
    /// <summary>The name of the file that holds it, beside the pictures.</summary>
    public const string FileName = "truth.json";
}
